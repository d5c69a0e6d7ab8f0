// Checks once whether a change helped, and returns what is new. It stores nothing.

import { mayStillUndo } from "../../changes/render/auto-undo.ts";
import { withTimeout } from "../../core/async/timeout.ts";
import { textAt } from "../../core/json/json.ts";
import { fullName, type ObjectRef } from "../../core/kube/kube.ts";
import type { Attachment } from "../../core/messages/message.ts";
import { plotFile } from "../../core/messages/plot-file.ts";
import type { Person } from "../../core/person.ts";
import type { AfterChange, ChangeVerdict } from "../../core/records/after-change.ts";
import { changeStartedAt, isOver, isUnmerged, type Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { checkSamePerson, lookUpRequester } from "../decide/requester.ts";
import type { Deps } from "../deps.ts";
import { specFingerprint } from "./changed-since.ts";
import { type CheckTiming, type Finding, unknownFinding } from "./finding.ts";
import { hasFailedByItself, judgeAll } from "./judge.ts";
import { nextVerdict, verdictAfterLaterChange } from "./next-verdict.ts";
import { readWorkload, type WorkloadRead } from "./read.ts";
import { baselineMs } from "./read-metrics.ts";
import { mayShowOnCard } from "./readers.ts";
import type { CheckUpdate } from "./record.ts";
import { checkWindowEnd } from "./schedule.ts";

/** This long after the window, the pods no longer reflect the change. */
const maxLateMs = 10 * minuteMs;
const plotTimeoutMs = 5_000;

type CheckedRequest = Request & { readonly afterChange: AfterChange };

export const isBeingChecked = (request: Request | null): request is CheckedRequest =>
  request?.afterChange !== undefined && request.afterChange.closedAt === undefined && !isUnmerged(request);

/** Returns an empty object if nothing is new. */
export async function checkChange(deps: Deps, request: CheckedRequest): Promise<CheckUpdate> {
  const { afterChange, state, endedAt, createdAt } = request;
  const { verdict: shown, windowMs } = afterChange;
  const now = deps.clock.now();
  const end = checkWindowEnd(request) ?? Number.POSITIVE_INFINITY;
  const startedAt = changeStartedAt(request) ?? createdAt;
  const moment: CheckTiming = { now, state, endedAt, windowMs, startedAt, isFinal: now >= end };
  const closing = moment.isFinal ? { closedAt: now } : {};
  const toVerdict = ({ isUnread: _, ...found }: Finding): ChangeVerdict => ({
    isOnCard: true,
    servers: [],
    isChangedSince: false,
    ...found,
    at: now,
  });
  const closeAsChanged = (): CheckUpdate => ({
    closedAt: now,
    verdict: { ...toVerdict(verdictAfterLaterChange(shown)), isChangedSince: true },
  });
  // The card already says that a later request, or a person, stopped the watching.
  if (state === "superseded")
    return shown && request.says.startsWith("superseded") ? closeAsChanged() : { closedAt: now };
  const unreadUpdate = (why: string): CheckUpdate => {
    const next = nextVerdict(shown, { ...unknownFinding(why), isUnread: true }, moment);
    return { ...closing, ...(next && { verdict: toVerdict(next) }) };
  };
  if (now > end + maxLateMs) return unreadUpdate("the bot was not running at the end of the window");
  const person = await lookUpRequester(deps, request);
  if (isRefusal(person) || checkSamePerson(request.requester, person) !== null)
    return unreadUpdate("the requester's rights could not be checked");
  const written = afterChange.workloads.filter(({ object }) => wasWritten(request, object));
  const options = { person, moment, isScale: request.plan.verb === "scale" };
  const reads = await Promise.all(written.map((workload) => readWorkload(deps, workload, options)));
  if (reads.some(({ isChanged }) => isChanged === true)) return closeAsChanged();
  const existing = reads.filter(({ live }) => live !== null);
  const readings = existing.map(({ reading }) => reading);
  const hasOtherCause = shown?.hasOtherCause === true;
  const { of, ...found } = judgeAll(readings, { ...moment, hasOtherCause }, afterChange.leftOut);
  const isOwnFailure = !hasOtherCause && readings.some((reading) => hasFailedByItself(reading, moment));
  // The undo that this failure triggers sends its own notice.
  const isLeftToUndo = isOwnFailure && found.kind === "mixed" && mayStillUndo(request);
  const next = isLeftToUndo ? null : nextVerdict(shown, found, { ...moment, mayStillUndo: mayStillUndo(request) });
  const failure = isOwnFailure && afterChange.ownFailureAt === undefined ? { ownFailureAt: now } : {};
  const baseUpdate = { ...closing, ...failure, ...newFingerprints(request, reads) };
  if (next === null || (next.says === shown?.says && next.hasOtherCause === shown.hasOtherCause)) return baseUpdate;
  const servers = of?.metrics.kind === "read" ? [of.metrics.server] : [];
  const isOnCard = next.says === next.brief || (await mayShowOnCard(deps, request, servers));
  const verdict = { ...toVerdict(next), servers, isOnCard };
  const object = existing.find(({ reading }) => reading === of)?.workload.object;
  const isPlotted = isOnCard && next.says !== next.brief && object !== undefined;
  const plot = isPlotted ? await buildPlot(deps, object, { verdict, person, moment, id: request.id }) : null;
  return { ...baseUpdate, verdict, ...(plot && { plot }) };
}

/** A plan that stopped halfway did not reach all of its workloads. */
function wasWritten({ plan, execution }: Request, object: ObjectRef): boolean {
  const index = plan.changes.findLastIndex(
    (change) => change.kind === "object" && fullName(change.object) === fullName(object),
  );
  const state = execution?.steps.find((step) => step.index === index)?.state;
  return index === -1 || state === "written" || state === "found-done";
}

/** Helm and GitOps controllers write the workloads themselves, so their result is known only when the request has ended. */
function newFingerprints(request: CheckedRequest, reads: readonly WorkloadRead[]): CheckUpdate {
  if (!isOver(request)) return {};
  const before = request.afterChange.workloads;
  const workloads = before.map((workload) => {
    const live = reads.find((read) => read.workload === workload)?.live;
    if (workload.spec !== undefined || !live) return workload;
    return {
      ...specFingerprint(live),
      ...workload,
      object: { ...workload.object, uid: textAt(live, "metadata", "uid") },
    };
  });
  return workloads.some((workload, index) => workload !== before[index]) ? { workloads } : {};
}

interface PlotContext {
  readonly id: string;
  readonly verdict: ChangeVerdict;
  readonly person: Person;
  readonly moment: CheckTiming;
}

async function buildPlot(
  deps: Deps,
  object: ObjectRef,
  { id, verdict, person, moment }: PlotContext,
): Promise<Attachment | null> {
  const server = deps.systems.gauges().find(({ key }) => verdict.servers.includes(key));
  if (server === undefined) return null;
  const range = { fromMs: moment.startedAt - 3 * baselineMs, untilMs: moment.now, zone: person.zone };
  const picture = await withTimeout(deps.clock, plotTimeoutMs, server.gauge.errorPlot(object, range), () => null);
  if (picture === null) return null;
  const file = plotFile({ ...picture, moments: [{ atMs: moment.startedAt, says: id }] }, verdict.says);
  // A thread gets each file name only once.
  return { ...file, name: `${moment.isFinal ? "final" : verdict.kind}-${file.name}` };
}
