// Serves the sign-in pages at `identity.baseUrl`. They connect the browser to the flow, and decide nothing.

import type { Route, WebRequest, WebResponse } from "../../core/http/route.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import type { SignInFlow } from "../../dispatch/sign-in/flow.ts";
import { signInPaths } from "../../dispatch/sign-in/flow-context.ts";
import { type Cookie, isFromOwnPage, makeCookie } from "./cookie.ts";
import { downloadResponse } from "./download.ts";
import { page, redirectTo, withSlashCommand } from "./page.ts";

export interface SignInPages {
  readonly flow: SignInFlow;
  readonly baseUrl: string;
  /** The slash command, as people type it. */
  readonly command: string;
  /** Logs a fault and returns its id. */
  readonly faultId: (error: unknown) => string;
}

export function signInRoutes(pages: SignInPages): readonly Route[] {
  return pageRoutes(pages).map((route) => ({
    ...route,
    answer: async (request) => {
      try {
        return withSlashCommand(pages.command, await route.answer(request));
      } catch (error) {
        return faultPage(pages.faultId(error));
      }
    },
  }));
}

function pageRoutes(pages: SignInPages): readonly Route[] {
  const { flow, baseUrl } = pages;
  const cookie = makeCookie(baseUrl, "countersign", 10 * minuteMs);
  const browserSecret = (request: WebRequest): string | null => cookie.read(request);
  /** Uses the URL that the provider was given, whatever a proxy made of it. */
  const returnUrl = (path: string, request: WebRequest): URL => {
    const url = new URL(`${baseUrl}${path}`);
    url.search = request.query.toString();
    return url;
  };
  return [
    { method: "GET", path: signInPaths.landing, answer: (request) => landingPage(pages, request) },
    {
      method: "GET",
      path: signInPaths.slack,
      async answer(request) {
        const redirect = await flow.toSlack(request.query.get("s") ?? "", browserSecret(request));
        if (isRefusal(redirect)) return refusalPage(redirect);
        return redirectTo(redirect.to.href, { "set-cookie": cookie.set(redirect.cookie) });
      },
    },
    {
      method: "GET",
      path: signInPaths.slackCallback,
      async answer(request) {
        const nextUrl = await flow.backFromSlack(browserSecret(request), returnUrl(signInPaths.slackCallback, request));
        return isRefusal(nextUrl) ? refusalPage(nextUrl) : redirectTo(nextUrl.href);
      },
    },
    {
      method: "GET",
      path: signInPaths.companyCallback,
      async answer(request) {
        const result = await flow.backFromCompany(
          browserSecret(request),
          returnUrl(signInPaths.companyCallback, request),
        );
        return isRefusal(result) ? refusalPage(result) : redirectTo(`${baseUrl}${signInPaths.agree}`);
      },
    },
    {
      method: "GET",
      path: signInPaths.agree,
      async answer(request) {
        const text = await flow.consent(browserSecret(request));
        if (isRefusal(text)) return refusalPage(text);
        const { title, lines, button, formToken } = text;
        const action = { kind: "form", path: signInPaths.agree, label: button, fields: { token: formToken } } as const;
        return page(200, { title, lines, action });
      },
    },
    { method: "POST", path: signInPaths.agree, answer: (request) => agree(pages, cookie, request) },
  ];
}

async function landingPage({ flow }: SignInPages, request: WebRequest): Promise<WebResponse> {
  const secret = request.query.get("s") ?? "";
  const text = await flow.landing(secret);
  if (isRefusal(text)) return refusalPage(text);
  return page(200, {
    ...text,
    action: {
      kind: "link",
      href: `${signInPaths.slack}?s=${encodeURIComponent(secret)}`,
      label: "Continue with Slack",
    },
  });
}

async function agree({ flow, baseUrl }: SignInPages, cookie: Cookie, request: WebRequest): Promise<WebResponse> {
  const token = isFromOwnPage(request, baseUrl) ? new URLSearchParams(request.body).get("token") : null;
  const done = await flow.agree(cookie.read(request), token);
  if (isRefusal(done)) return refusalPage(done);

  const headers = { "set-cookie": cookie.clear() };
  return done.download === undefined ? page(200, done, headers) : downloadResponse(done.download, headers);
}

/** What went wrong, and what to type in Slack. */
function refusalPage({ code, message, hint }: Refusal): WebResponse {
  const status = code === "sign-in-unavailable" || code === "identity-unknown" ? 503 : 403;
  return page(status, { title: "Not done", lines: [message, hint] });
}

function faultPage(id: string): WebResponse {
  const message = `Internal error ${id}. Your sign-in may not have been completed.`;
  const hint =
    "Check in Slack with `/ops whoami`, or on the request's card, before you try again. Give this id to the bot's admin.";
  return page(500, { title: "Not done", lines: [message, hint] });
}
