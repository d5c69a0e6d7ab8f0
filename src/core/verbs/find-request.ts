// Parses a request id and finds the request, or refuses with a hint on how to list requests.
import { parseRequestId, type RequestId } from "../ids.ts";
import type { PrunedRequest } from "../ports/pruning.ts";
import type { Requests } from "../ports/requests.ts";
import type { Request } from "../records/request.ts";
import { type Refusal, refuse } from "../refusal.ts";

export async function findRequest(requests: Requests, id: RequestId): Promise<Request | Refusal> {
  const found = await requests.get(id);
  if (found !== null) return found;
  const left = await requests.pruned(id);
  if (left !== null) return prunedRefusal(left);
  return refuse(
    "no-such-request",
    `There is no request ${id}.`,
    "Open requests: `/ops approvals`. Older ones: `/ops audit`",
  );
}

/** Says what a pruned request was, when its content was deleted, and where the archive copy is. */
export function prunedRefusal(left: PrunedRequest): Refusal {
  const { id, verb, state, createdAt, endedAt, prunedAt, record, archive } = left;
  const ended = endedAt === null ? "" : `, ended on ${formatDay(endedAt)}`;
  const where = archive === null ? "There is no archive copy." : `Archive copy: ${archive}.`;
  return refuse(
    "request-pruned",
    `${id} (${verb}, ${state}) was requested on ${formatDay(createdAt)}${ended}. The retention policy deleted its content on ${formatDay(prunedAt)} (audit log entry ${record}).`,
    `${where} Earlier proofs of its audit log entries stay valid.`,
  );
}

function formatDay(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

export function readRequestId(text: string): RequestId | Refusal {
  return (
    parseRequestId(text) ??
    refuse("bad-argument", `“${text}” is not a request id.`, "Ids look like r-4k7m2qx. Open requests: `/ops approvals`")
  );
}
