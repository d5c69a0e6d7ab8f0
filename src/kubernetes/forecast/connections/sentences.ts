// Says what a change of NetworkPolicies cuts. The red sentences share one paragraph, which must fit a phone's first screen.

import { formatList } from "../../../core/text/format-list.ts";
import { counted } from "../../../core/text/plural.ts";
import type { Found } from "../../affected/reader.ts";
import { type Finding, risk, unknown, type Write } from "../finding.ts";
import { type Cut, listDeclaredPorts } from "./cuts.ts";
import type { DnsFates } from "./dns.ts";
import { formatCuts, formatWorkloads, isCounted, type Naming } from "./names.ts";
import type { Workload } from "./parties.ts";

export type Viewer = Pick<Naming, "home" | "isShown">;

const limits = {
  high: { maxNames: 3, maxGroups: 2 },
  medium: { maxNames: 8, maxGroups: 3 },
  /** The details are stored with the request. */
  details: { maxNames: 1_000, maxGroups: 300 },
} as const;

type Sentence = (naming: Naming) => string;

/** What the card has to shorten is in the plan's notes in full. */
function say(write: Write, viewer: Viewer, level: "high" | "medium", sentence: Sentence): readonly Finding[] {
  const brief = sentence({ ...viewer, ...limits[level] });
  const whole = sentence({ ...viewer, ...limits.details });
  const isShortened = brief !== whole;

  const says = isShortened && level === "medium" ? `${brief} The details name them.` : brief;
  const fact = risk(write, { kind: "connection-cut", level, says });
  return isShortened ? [fact, { kind: "note", cause: write.cause, note: whole }] : [fact];
}

export function sayDns(write: Write, viewer: Viewer, { cut = [], unsure = [] }: DnsFates): readonly Finding[] {
  const findings: Finding[] = [];
  if (cut.length > 0)
    findings.push(...say(write, viewer, "high", (naming) => `Cuts off DNS for ${formatWorkloads(cut, naming)}.`));

  if (unsure.length > 0) {
    const names = formatWorkloads(unsure, { ...viewer, ...limits.medium });
    findings.push(unknown(write, `The bot can't tell whether DNS still works for ${names}.`));
  }
  return findings;
}

export function sayCuts(write: Write, viewer: Viewer, cuts: readonly Cut[]): readonly Finding[] {
  const configured = cuts.filter(({ isConfigured }) => isConfigured);
  const total = cuts.filter(isCounted).length;
  const findings: Finding[] = [];

  if (configured.length > 0) {
    const start = `Cuts ${counted(configured.length, "configured connection")}`;
    findings.push(...say(write, viewer, "high", (naming) => `${start}: ${formatCuts(configured, naming)}.`));
  }
  if (total > configured.length) {
    const start = `Cuts ${counted(total, "connection")} ${configured.length > 0 ? "in all" : "that may be in use"}`;
    findings.push(...say(write, viewer, "medium", (naming) => `${start}: ${formatCuts(cuts, naming)}.`));
  }
  return findings;
}

/** With no rule at all, it does not matter who calls. */
export function sayClosed(write: Write, viewer: Viewer, own: readonly Workload[]): readonly Finding[] {
  const closed = own.filter(
    (one) => one.next.Ingress?.length === 0 && one.now.Ingress?.length !== 0 && listDeclaredPorts(one).length > 0,
  );
  if (closed.length === 0) return [];
  return say(write, viewer, "high", (naming) => `No pod can reach ${formatWorkloads(closed, naming)}.`);
}

/** Only the `known` namespaces are named. */
export function sayGaps(write: Write, gaps: readonly Found[], known: ReadonlySet<string>): readonly Finding[] {
  if (gaps.length === 0) return [];

  const whereOf = ({ namespace }: Found): string =>
    namespace !== null && known.has(namespace) ? namespace : "other namespaces";
  const places = [...Map.groupBy(gaps, whereOf)].map(([where, some]) => {
    const kinds = new Set(some.map(({ kind }) => kind?.resource ?? "objects"));
    return `${formatList([...kinds])} in ${where}`;
  });
  return [unknown(write, `Not checked for connections, since they can't be listed: ${formatList(places, 4)}.`)];
}
