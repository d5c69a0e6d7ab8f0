// Checks invariant I3: nothing ran without enough distinct approvers who really voted and were still eligible.
import type { AuditRecord } from "../../../src/core/records/audit.ts";
import type { ClusterCall, Finding, History } from "./history.ts";
import { callName, type IndexedHistory, type Op } from "./indexed.ts";

export function findUnapprovedWrites(read: IndexedHistory): readonly Finding[] {
  const found: Finding[] = [];
  for (const [request, calls] of read.writes) {
    const records = read.byRequest.get(request) ?? [];
    if (isReturn(read, request)) continue;
    // Access is taken away without anybody's vote.
    const changes = calls.filter((call) => call.done && !isEndOfAccess(records, call));
    for (const call of changes) {
      const by = approversAt(read, { request, records, call });
      if (by.length < read.history.rules.approvals)
        found.push({
          invariant: "I3",
          says: `${request}: ${callName(call)} took effect with ${by.length} of ${read.history.rules.approvals} approvals (${by.join(", ") || "nobody"})`,
        });
    }
  }
  return found;
}

/** A return was approved with the change that it takes back, whose writes are checked themselves. */
function isReturn({ byRequest, writes }: IndexedHistory, request: string): boolean {
  const change = String(byRequest.get(request)?.find(({ code }) => code === "request.approved")?.details.approvedIn);
  const announces = ({ code, details }: AuditRecord) =>
    code === "undo.intended" && String(details.says).includes(request);
  return (byRequest.get(change) ?? []).some(announces) && (writes.get(change) ?? []).some(({ done }) => done);
}

function isEndOfAccess(records: readonly AuditRecord[], call: ClusterCall): boolean {
  return call.method === "DELETE" && records.some(({ code, at }) => code === "grant.ending" && at <= call.at);
}

interface Change {
  readonly request: string;
  readonly records: readonly AuditRecord[];
  readonly call: ClusterCall;
}

function approversAt(read: IndexedHistory, { request, records, call }: Change): readonly string[] {
  const version = records.findLast(({ code, at }) => code === "write.intended" && at <= call.at)?.version ?? null;
  const asker = records.find(({ code }) => code === "request.created")?.actor?.userId;
  const cards = new Set(
    records.filter((one) => one.code === "request.posted" && one.version === version).map(({ details }) => details.ts),
  );
  const isForVersion = ({ deed, endedAt }: Op): boolean => {
    if (deed.do === "command" || deed.request !== request) return false;
    if (deed.card !== null) return cards.has(deed.card);
    return (
      deed.version === version &&
      records.some((one) => tellsOthers(one) && one.version === version && one.at <= endedAt)
    );
  };
  const votes = read.ops.filter((op) => isForVersion(op) && op.end !== "fail" && op.at <= call.at);
  const last = new Map<string, Op>(votes.map((vote) => [vote.who, vote]));
  return [...last.values()]
    .filter(({ deed, who }) => deed.do === "approve" && who !== asker && counted(read.history, who, call.at))
    .map(({ who }) => who);
}

const tellsOthers = ({ code, outcome }: AuditRecord): boolean =>
  outcome === "ok" && (code === "request.posted" || code === "pager.called");

/** In one of the groups at that time, or within the age that knowledge of groups may have. */
function counted({ front, rules }: History, who: string, at: number): boolean {
  const known = front.filter((event) => event.kind === "members");
  const standing = known.findLast((event) => event.at <= at - rules.groupMaxAgeMs);
  const since = known.filter((event) => event.at > at - rules.groupMaxAgeMs && event.at <= at);
  return [...(standing === undefined ? [] : [standing]), ...since].some(({ groups }) =>
    rules.from.some((name) => groups[name]?.includes(who)),
  );
}
