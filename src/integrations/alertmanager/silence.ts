// `silence`: mutes the matching alerts for a time.

import { type ClusterView, formatClusters } from "../../core/config/cluster-scope.ts";
import type { ClusterScope } from "../../core/config/covered-clusters.ts";
import { defaultLabel } from "../../core/config/covered-clusters.ts";
import { examplePart } from "../../core/hint.ts";
import { formatRequester } from "../../core/records/agent-names.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { formatDuration, formatDurationArg } from "../../core/time/duration.ts";
import { asTyped, parsedWord, withExample, withKeyword } from "../../core/verbs/params.ts";
import { readDuration } from "../../core/verbs/read-args.ts";
import { narrowMatchers } from "./clusters.ts";
import { makeSilence } from "./effects.ts";
import { type Matcher, readMatchers } from "./matchers.ts";
import type { Alert } from "./port.ts";
import { formatSubject } from "./render.ts";
import { matchersText } from "./silence-data.ts";
import { system } from "./system.ts";

const durationUsage = { usage: "DURATION", summary: "how long, from when it is approved: 30m, 2h" };
const maxShown = 5;

interface Facts {
  readonly matchers: readonly Matcher[];
  /** The firing alerts that the silence would hide. */
  readonly hidden: readonly Alert[];
  readonly view: ClusterView;
}

export const silence = system.change({
  name: "silence",
  intent: "other",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Notify nobody of some alerts for a time",
  examples: [
    "silence service=checkout for 2h because of the release",
    'silence alertname="DiskFilling" namespace=~"shop|search" --for 30m because the disk is being enlarged',
  ],
  params: {
    matchers: asTyped({ usage: "MATCHERS", summary: "labels of the alerts, as Alertmanager takes them" }),
    for: withKeyword(
      "for",
      parsedWord(durationUsage, withExample("silence service=checkout for 2h because REASON", readDuration)),
    ),
  },
  observe: async (alertmanager, { matchers: matchersArg, for: ms }): Promise<Facts | Refusal> => {
    const parsedMatchers = readMatchers(matchersArg);
    if (isRefusal(parsedMatchers)) return parsedMatchers;
    const { view } = alertmanager;
    const matchers = narrowMatchers(view, parsedMatchers);
    const refusal = checkNotTooWide(parsedMatchers) ?? checkLength(matchersArg, ms, alertmanager.longestSilenceMs);
    if (refusal !== null) return refusal;
    // Alertmanager validates the patterns, so one that it cannot read is refused here.
    const found = await alertmanager.alerts(matchers);
    return isRefusal(found) ? found : { matchers, view, hidden: found.filter(({ state }) => state === "active") };
  },
  decide: ({ matchers, hidden, view }, { for: ms }, { person, reason, requestId }) => {
    const on = matchersText(matchers);
    const length = formatDurationArg(ms);
    return {
      title: `Silence ${on} for ${length}`,
      effect: makeSilence,
      on,
      input: { for: length, by: formatRequester(person), why: reason ?? "" },
      before: null,
      notes: [hiddenNote(hidden, view.scope), ...clustersNote(matchers, view)],
      undo:
        requestId === undefined
          ? { kind: "none", because: "It ends by itself." }
          : { kind: "command", invocation: { verb: "unsilence", args: { id: requestId } }, says: "End the silence" },
    };
  },
});

/** Requires one equality with a value: an empty value or a pattern may match every alert. */
function checkNotTooWide(matchers: readonly Matcher[]): Refusal | null {
  if (matchers.some(({ how, value }) => how === "=" && value !== "")) return null;
  const hint = "Add a label with its value, for example service=checkout.";
  return withFixes(
    [{ matchers: `${matchersText(matchers)} LABEL=VALUE` }],
    refuse("bad-argument", "These matchers could hide every alert.", hint),
  );
}

function checkLength(matchersArg: string, ms: number, longestMs: number): Refusal | null {
  if (ms > 0 && ms <= longestMs) return null;
  const longest = formatDuration(longestMs);
  return refuse("bad-argument", `A silence can last up to ${longest} here.`, [
    "Give a shorter time.",
    examplePart(
      `silence ${/[`\n]/.test(matchersArg) ? "MATCHERS" : matchersArg} for ${formatDurationArg(longestMs)} because REASON`,
    ),
  ]);
}

function clustersNote(matchers: readonly Matcher[], view: ClusterView): readonly string[] {
  const namesCluster = matchers.some(({ name }) => name === (view.scope.label ?? defaultLabel));
  return namesCluster || view.clusters.length < 2
    ? []
    : [`It names no cluster, so it holds in ${formatClusters(view)}.`];
}

/** Uses the past tense, because the note stays on the card while the request waits. */
function hiddenNote(hidden: readonly Alert[], scope: ClusterScope): string {
  if (hidden.length === 0) return "It hides no alert that was firing.";
  const names = hidden.slice(0, maxShown).map((alert) => `${alert.labels.alertname} (${formatSubject(alert, scope)})`);
  const more = hidden.length > maxShown ? `, and ${hidden.length - maxShown} more` : "";
  const count = counted(hidden.length, "alert that was", "alerts that were");
  return `It hides ${count} firing: ${names.join(", ")}${more}.`;
}
