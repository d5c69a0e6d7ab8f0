// The frame of every page behind a session. These pages run no script.

import type { WebResponse } from "../../../../core/http/route.ts";
import { contentPolicy, pageHeaders } from "../../page.ts";
import { paths } from "../../sessions/site.ts";
import type { Visit } from "../context.ts";
import { currentNotices } from "../notices.ts";
import { style } from "./style.ts";
import { safeHtml } from "./text.ts";

interface Layout {
  readonly title: string;
  /** HTML. */
  readonly content: readonly string[];
  readonly status?: number;
  readonly refreshSeconds?: number | null;
}

const headers = { ...pageHeaders, "content-security-policy": contentPolicy(style) };

export async function layout(
  visit: Visit,
  { title, content, status = 200, refreshSeconds }: Layout,
): Promise<WebResponse> {
  const { person } = visit.visitor;
  const notices = (await currentNotices(visit)).map((text) => `<p class="notice">${safeHtml(text)}</p>`);

  const body = [
    "<!doctype html>",
    '<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">',
    refreshSeconds ? `<meta http-equiv="refresh" content="${refreshSeconds}">` : "",
    `<title>${safeHtml(title)} · Countersign</title><style>${style}</style></head><body>`,
    `<header><a href="${paths.home}"><b>Countersign</b></a><span>${safeHtml(person.name)}</span></header>`,
    `<main>${[...notices, ...content].join("\n")}</main></body></html>`,
    "",
  ].join("\n");
  return { status, headers, body };
}
