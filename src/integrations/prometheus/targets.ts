// `targets`: lists Prometheus's scrape targets that are down, the worst job first.

import { formatServer } from "../../core/config/cluster-scope.ts";
import { bold, type Message, message, type Piece, time } from "../../core/messages/message.ts";
import { isRefusal } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { withClusterNote } from "../system/cluster-note.ts";
import type { ScrapeTarget } from "./state.ts";
import { system } from "./system.ts";

/** The limit per job: its other targets mostly fail in the same way. */
const maxPerJob = 3;

export const targets = system.read({
  name: "targets",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show what Prometheus scrapes, and which targets are down",
  examples: ["targets", "targets --cluster production"],
  params: {},
  observe: async (prometheus) => {
    const found = await prometheus.targets();
    return isRefusal(found) ? found : { found, view: prometheus.view };
  },
  answer: ({ found, view }, _args, { title }) =>
    withClusterNote(targetsMessage(found, formatServer(title, view)), {
      title,
      view,
      narrowed: `Targets without the label ${view.matcher?.label} are left out.`,
    }),
});

function targetsMessage(found: readonly ScrapeTarget[], title: string): Message {
  const down = found.filter(({ health }) => health === "down");
  const unscraped = found.filter(({ health }) => health === "unknown").length;
  const jobs = [...Map.groupBy(found, ({ job }) => job)];
  const unscrapedNote: readonly Piece[] =
    unscraped === 0 ? [] : [{ kind: "small", text: [`${unscraped} not scraped yet, or not found out.`] }];
  if (down.length === 0) {
    const all = found.length === 0 ? `${title} scrapes nothing` : `No target of ${title} is down`;
    return message(`${all}.`, [
      { kind: "text", icon: found.length === 0 ? "warn" : "ok", text: [`${all}.`] },
      { kind: "small", text: [`${counted(found.length, "target")} in ${counted(jobs.length, "job")}.`] },
      ...unscrapedNote,
    ]);
  }
  const broken = jobs
    .map(([job, all]) => ({ job, all, down: all.filter(({ health }) => health === "down") }))
    .filter((entry) => entry.down.length > 0)
    .toSorted((a, b) => b.down.length / b.all.length - a.down.length / a.all.length || b.down.length - a.down.length);
  const count = `${down.length} of ${counted(found.length, "target")} ${down.length === 1 ? "is" : "are"} down`;
  return message(`${count} on ${title}`, [
    { kind: "text", text: [bold(count), ` on ${title}`] },
    { kind: "list", rows: broken.map(renderRow), toSee: "To see all of them, type for example: metrics up == 0" },
    ...unscrapedNote,
  ]);
}

interface Job {
  readonly job: string;
  readonly all: readonly ScrapeTarget[];
  readonly down: readonly ScrapeTarget[];
}

function renderRow({ job, all, down }: Job): readonly Piece[] {
  const areAllDown = down.length === all.length;
  const more = down.length - maxPerJob;
  return [
    {
      kind: "text",
      icon: areAllDown ? "high" : "medium",
      text: [
        bold(job),
        `: ${all.length === 1 ? "" : `${areAllDown ? "all" : `${down.length} of`} ${all.length} `}down`,
      ],
    },
    ...down.slice(0, maxPerJob).map(
      ({ instance, error, scrapedMs }): Piece => ({
        kind: "small",
        text: [
          `${instance}: ${error || "no reason given"}`,
          ...(scrapedMs === null ? [] : [", tried ", time(scrapedMs)]),
        ],
      }),
    ),
    ...(more > 0 ? [{ kind: "small", text: [`and ${more} more of this job`] } as const] : []),
  ];
}
