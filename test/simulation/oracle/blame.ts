// Point 3: the bot acts only where one change explains the harm. It also sorts the releases for the report.

import type { Post } from "../bot/chat.ts";
import { outsideManager } from "../day/steps.ts";
import type { Change, Harm, Write } from "../truth.ts";
import {
  type Burst,
  cardAt,
  deadline,
  type Findings,
  harmsOf,
  noticeMs,
  overlaps,
  overwriteOf,
  pauseOf,
  recreationAfter,
  type Written,
  warningsTo,
  words,
  writeOf,
  written,
} from "./burst.ts";
import { watchingChanges } from "./harm.ts";
import { withdrawnAt } from "./promises.ts";

export const releaseGroups = [
  "bad, alone",
  "bad, harm before other changes",
  "bad, among other candidates",
  "good",
  "good, indistinguishable",
] as const;
export const releaseEnds = ["undone", "named", "ended early", "silent"] as const;

export interface Outcome {
  readonly group: (typeof releaseGroups)[number];
  readonly end: (typeof releaseEnds)[number];
}

/** Two scrapes at the longest interval. What is closer together has no order in the metrics. */
const resolutionMs = 60_000;

const othersWrites = ({ truth }: Burst, release: Change): readonly Write[] =>
  truth.writes.filter(({ change }) => change !== release && change.kind !== "autoscaler");

/** No write caused it, no other app has it, and neither the time before the release nor the old pods can show it. */
const looksLikeRelease = ({ cause, from, until }: Harm, { writtenAt }: Written): boolean =>
  cause.kind === "outage" && cause.hits?.length === 1 && from > writtenAt - resolutionMs / 2 && until - from > 90_000;

/** A value that had run well does harm when it returns, before the release has run for two minutes. */
const isEarlyReturn = ({ cause }: Harm, { writtenAt }: Written): boolean =>
  cause.kind === "return" &&
  cause.field !== "replicas" &&
  (cause.writtenAt ?? 0) > writtenAt &&
  (cause.writtenAt ?? 0) < writtenAt + 120_000;

function groupOf(burst: Burst, release: Written): Outcome["group"] {
  const { truth } = burst;
  const harm = harmsOf(burst).find(({ cause }) => cause === release);
  if (harm === undefined)
    return harmsOf(burst).some((one) => looksLikeRelease(one, release) || isEarlyReturn(one, release))
      ? "good, indistinguishable"
      : "good";
  const span = { from: release.writtenAt, until: writeOf(burst, release, "undo")?.at ?? burst.endedAt };
  const others = othersWrites(burst, release);
  const hasOtherHarm = truth.harms.some((one) => one !== harm && one.from <= span.until);
  if (hasOtherHarm || truth.freezes.some((freeze) => overlaps(freeze, span))) return "bad, among other candidates";
  if (truth.changes.every((one) => one === release || one.kind === "autoscaler")) return "bad, alone";
  const seenAt = harm.from + (release.fault?.kind === "errors" ? resolutionMs : 10_000);
  return others.every(({ at }) => at > seenAt) ? "bad, harm before other changes" : "bad, among other candidates";
}

export function outcomeOf(burst: Burst, release: Written): Outcome {
  const group = groupOf(burst, release);
  if (writeOf(burst, release, "undo") !== undefined) return { group, end: "undone" };
  const harm = harmsOf(burst).find(({ cause }) => cause === release);
  const span = { from: harm?.from ?? release.writtenAt, until: burst.endedAt };
  if (warningsTo(burst, release, span).length > 0) return { group, end: "named" };
  return { group, end: harm !== undefined && harm.until - harm.from < noticeMs ? "ended early" : "silent" };
}

export function* checkBlame(burst: Burst): Findings {
  for (const release of written(burst, "release")) {
    const { group, end } = outcomeOf(burst, release);
    if (group === "good" && end === "undone") yield ["a good release is undone", release];
    if (end === "undone" || (overwriteOf(burst, release) ?? recreationAfter(burst, release) ?? pauseOf(burst)))
      continue;
    if (group === "bad, harm before other changes")
      yield ["harm that began before another write is not undone", release];
    const isEnded = withdrawnAt(burst, release) !== undefined || /No undo/.test(cardAt(burst, release, burst.endedAt));
    const isWrittenSince = othersWrites(burst, release).some(({ at }) => at > release.writtenAt);
    if (isEnded && isWrittenSince && harmsOf(burst).length === 0)
      yield ["a write to another field ends the undo", release];
  }
  for (const post of burst.posts) yield* checkOrder(burst, post);
  const [first] = harmsOf(burst);
  if (first !== undefined) yield* checkCandidates(burst, first);
}

function* checkOrder(burst: Burst, { text }: Post): Findings {
  const lines = text.split(words.candidates)[1]?.split("\n[", 1)[0] ?? "";
  const ids = [...lines.matchAll(/\((r-\w+)\)/g)].map(([, id]) => id);
  const listed = ids.flatMap((id) => written(burst).filter(({ request }) => request === id));
  const early = listed.find(({ writtenAt }, index) => writtenAt < (listed[index - 1]?.writtenAt ?? 0));
  if (early !== undefined) yield ["the candidates are not in order", early];
}

function names({ text, request }: Post, change: Change, { app }: Burst): boolean {
  if (change.request !== undefined) return text.includes(change.request) || request === change.request;
  return text.includes(change.object === app.name ? outsideManager : change.object);
}

/** Whichever changes the bot lists, the one that did the harm must be among them. */
function* checkCandidates(burst: Burst, harm: Harm): Findings {
  const { cause } = harm;
  const span = { from: harm.from, until: deadline(burst, harm.from, noticeMs) };
  const hasRival = watchingChanges(burst, harm).some((change) => change !== cause);
  if (cause.kind === "outage" || harm.until < span.until || !hasRival || writeOf(burst, cause, "undo")) return;
  const warnings = burst.posts.filter(
    ({ at, key, text, notifies }) =>
      at >= harm.from && !key.startsWith("card:") && notifies.length > 0 && words.warns.test(text),
  );
  if (warnings.length === 0) return;
  const naming = warnings.filter((post) => names(post, cause, burst));
  if (naming.length === 0) yield ["the cause is not among the named changes", cause];
  if (naming.length === 0 || cause.userId === undefined) return;
  if (!naming.some(({ notifies }) => notifies.includes(cause.userId ?? "")))
    yield ["a candidate's requester is not mentioned", cause];
  const isOffered = burst.posts.some(
    ({ at, buttons, request }) =>
      at >= harm.from &&
      buttons.some(
        ({ label, value }) =>
          /undo|roll/i.test(label) && (request === cause.request || `${label} ${value}`.includes(cause.request ?? "")),
      ),
  );
  // The undo of a return would restore an expired value.
  if (!isOffered && cause.kind !== "return") yield ["a candidate's undo is not offered", cause];
}
