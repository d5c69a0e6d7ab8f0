// The job of an upgrade window: it announces, counts down and reports, and resumes from the store after a restart.

import { publicTitle } from "../../changes/harmless.ts";
import { jobIdParts } from "../../core/ids.ts";
import type { Message } from "../../core/messages/message.ts";
import { notice } from "../../core/messages/notice.ts";
import type { Tx } from "../../core/ports/store.ts";
import type { Job } from "../../core/ports/stored-jobs.ts";
import { formatRequester } from "../../core/records/agent-names.ts";
import { isInWindow } from "../../core/records/freezes.ts";
import { postTo } from "../../core/records/outbox.ts";
import { changesOnlySettings } from "../../core/records/plan.ts";
import { isRefusal } from "../../core/refusal.ts";
import { plainTime } from "../../core/time/plain-time.ts";
import type { CheckContext } from "../../core/verbs/check.ts";
import { appendAudit, plainEvent } from "../../dispatch/api/audit.ts";
import { findPrivateIncident } from "../../dispatch/api/incidents.ts";
import { unattendedIdentity } from "../../dispatch/api/people.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { movedVersions, type VersionsRead } from "../../kubernetes/versions.ts";
import { readVersions } from "./model/read-versions.ts";
import { countdownMessage, timeLeft, type WindowReport, windowReportMessage, windowTitle } from "./render.ts";
import { storedWindow, storeWindow, type UpgradeWindow } from "./stored.ts";

const maxWrites = 2_000;
/** The report mentions a reading that is later than this. */
const lateReadMs = 120_000;

export async function advanceWindow(
  commandDeps: CommandDeps,
  job: Job,
): Promise<undefined | { readonly againAt: number }> {
  const { deps } = commandDeps;
  const window = await storedWindow(deps.store, jobIdParts(job.id)[0] ?? "");
  if (window === null) return undefined;
  const { name, channelId } = window;
  const now = deps.clock.now();
  const report = now >= window.until ? await buildReport(commandDeps, window) : null;
  const before =
    report === null && now >= window.from && window.before === null
      ? await readWindowVersions(commandDeps, window)
      : null;
  const post = (tx: Tx, part: string, message: Message) =>
    tx.outbox.put({
      ...postTo(channelId, `window:${name}:${part}`, message),
      living: part === "countdown",
      request: window.request,
    });
  await deps.store.transact(async (tx) => {
    // The window was closed while the clusters were read. The closing request's job writes the report.
    if ((await storedWindow(tx, name))?.until !== window.until) return;
    await post(tx, "countdown", countdownMessage(window, now));
    if (before !== null) await storeWindow(tx, name, { ...window, before });
    // An edit notifies nobody, and the announcement may be days old.
    if (before !== null && window.isPlanned)
      await post(tx, "begun", notice("run", [`${windowTitle(window)} begins now. Everything else is frozen.`]));
    if (report === null) return;
    const reportMessage = windowReportMessage(window, report);
    const details = {
      freeze: name,
      moved: report.moved.slice(0, 100).map(([what, from, to]) => `${what}: ${from} → ${to}`),
      says: reportMessage.summary,
    };
    const event = plainEvent("window.ended", {
      actor: null,
      outcome: report.gaps.length > 0 ? "failed" : "ok",
      details,
    });
    await appendAudit(tx, { ...event, request: window.request }, deps.channels.audit);
    if (window.until > window.from) await post(tx, "report", reportMessage);
    await storeWindow(tx, name, null);
  });
  deps.nudge();
  return report === null ? { againAt: timeLeft(window, now).againAt } : undefined;
}

async function readWindowVersions(
  { deps, portsFor }: CommandDeps,
  { by, place }: UpgradeWindow,
): Promise<VersionsRead> {
  const person = await unattendedIdentity(deps, by);
  if (isRefusal(person)) return { at: deps.clock.now(), running: [], gaps: [`${person.message} ${person.hint}`] };
  const [namespace = null] = place.namespaces;
  const targets = deps.clusters
    .all()
    .filter(({ name, environment }) => isInWindow(place, { cluster: name, environment, namespace }))
    .map(({ name: cluster }): CheckContext["target"] =>
      namespace === null ? { kind: "cluster", cluster } : { kind: "namespace", cluster, namespace },
    );
  return readVersions({ person, ports: portsFor(person, { kind: "read", name: "versions" }) }, targets);
}

async function buildReport(commandDeps: CommandDeps, window: UpgradeWindow): Promise<WindowReport> {
  const { before, from, until } = window;
  if (until <= from) return { changes: [], moved: [], gaps: [] };
  const { changes, gaps, isPrivate } = await listChanges(commandDeps.deps, window);
  if (before === null)
    return { changes, moved: [], gaps: [...gaps, "The bot did not read the versions at the start."] };
  // The bot can't tell which versions a request changed, because a release or a sync changes objects that its plan does
  // not name.
  if (isPrivate)
    return {
      changes,
      moved: [],
      gaps: [...gaps, "The versions are left out: they could show what a private request changed."],
    };
  const after = await readWindowVersions(commandDeps, window);
  const gapsAt = (when: string, read: VersionsRead, due: number): string[] => [
    ...read.gaps.map((gap) => `At the ${when}: ${gap}`),
    ...(read.at - due > lateReadMs ? [`The versions of the ${when} were read late, at ${plainTime(read.at)}.`] : []),
  ];
  return {
    changes,
    moved: movedVersions(before, after),
    gaps: [...gaps, ...gapsAt("start", before, from), ...gapsAt("end", after, until)],
  };
}

/** Lists changes in all places, so that break-glass outside the window's scope shows too. */
async function listChanges(
  { store }: Deps,
  { from, until }: UpgradeWindow,
): Promise<Omit<WindowReport, "moved"> & { readonly isPrivate: boolean }> {
  const writes = await store.audit.list({
    code: "write.intended",
    since: from,
    until,
    afterSeq: -1,
    limit: maxWrites,
  });
  const changes: string[][] = [];
  let isPrivate = false;
  for (const id of new Set(writes.flatMap(({ request }) => request ?? []))) {
    const request = await store.requests.get(id);
    if (request === null) changes.push([id, "pruned", "", ""]);
    else if ((await findPrivateIncident(store, request)) !== null) {
      changes.push([id, "private", "", ""]);
      isPrivate ||= !changesOnlySettings(request.plan);
    } else if (!changesOnlySettings(request.plan))
      changes.push([id, publicTitle(request.plan), formatRequester(request.requester), request.state]);
  }
  return {
    changes,
    isPrivate,
    gaps: writes.length < maxWrites ? [] : [`Only the first ${maxWrites} writes are listed.`],
  };
}
