// Handles the body of `POST /approvals`: one request per idempotency key, within the caller's limits.
import { parameterLines } from "../../changes/display/statement.ts";
import { newNonce } from "../../core/ids.ts";
import { digestOf } from "../../core/json/digest.ts";
import type { Caller, Statements } from "../../core/ports/statements.ts";
import type { RequestReads } from "../../core/ports/store.ts";
import type { Request } from "../../core/records/request.ts";
import { openStates } from "../../core/records/request-states.ts";
import { callerKey } from "../../core/records/statement.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { findCredentials, refuseCredentials } from "./model/credentials.ts";
import { checkIdempotencyKey, readApprovalBody } from "./model/request-body.ts";
import { refuseJson } from "./model/strict-json.ts";
import { keyName } from "./model/verb.ts";
import { type Call, propose, recordRefusal } from "./propose.ts";

export interface IncomingCall {
  readonly caller: Caller;
  readonly body: string;
  /** Without a key, each call creates a new request. */
  readonly key: string | undefined;
}

export interface AcceptedCall {
  readonly request: Request;
  readonly isNew: boolean;
}

/** The request is durably stored when this resolves. */
export async function takeApprovalCall(
  commandDeps: CommandDeps,
  statements: Statements,
  incoming: IncomingCall,
): Promise<AcceptedCall | Refusal> {
  const { deps } = commandDeps;
  const { caller, key = newNonce(deps.random) } = incoming;
  const asked = checkIdempotencyKey(key) ?? readApprovalBody(incoming.body);
  if (isRefusal(asked)) return asked;
  const call = { caller, asked, key };
  const earlier = await findEarlierCall(deps.store.requests, call);
  if (earlier !== null) return earlier;
  const refusal = deps.checkChangesAllowed() ?? checkCallback(call);
  if (refusal !== null) return refusal;
  const leak = await checkForCredentials(commandDeps, call);
  if (leak !== null) return recordRefusal(deps, `caller=${caller.name}`, { refusal: leak });
  const created = await propose(commandDeps, call, { statements, admits: (tx) => checkKeyAndLimit(tx.requests, call) });
  if (!("refusal" in created)) return { request: created, isNew: true };
  // The same key may have come twice at once, also at another replica.
  const concurrent = await findEarlierCall(deps.store.requests, call);
  return concurrent ?? recordRefusal(deps, `caller=${caller.name} action=${asked.action} risk=${asked.risk}`, created);
}

async function findEarlierCall(requests: RequestReads, call: Call): Promise<AcceptedCall | Refusal | null> {
  const [request] = await requests.list({ object: keyName(call.caller.name, call.key), limit: 1 });
  if (request === undefined) return null;
  return request.invocation.args.body === digestOf(call.asked.body)
    ? { request, isNew: false }
    : refuseKeyReused(request);
}

function refuseKeyReused({ id }: Request): Refusal {
  return refuse(
    "key-reused",
    `This Idempotency-Key belongs to ${id}, which has another body.`,
    "Send the same body again, or use a new key.",
  );
}

/** Runs in the transaction that stores the request, so that concurrent calls can't both pass. */
async function checkKeyAndLimit(requests: RequestReads, { caller, key }: Call): Promise<Refusal | null> {
  const [first] = await requests.list({ object: keyName(caller.name, key), limit: 1 });
  if (first !== undefined) return refuseKeyReused(first);
  const open = await requests.count({ states: openStates, object: callerKey(caller.name) });
  if (open < caller.maxOpen) return null;
  return refuse(
    "busy",
    `The caller ${caller.name} has ${open} open requests, and its limit is ${caller.maxOpen}.`,
    "Wait until one ends, or withdraw one.",
  );
}

function checkCallback({ caller, asked: { callback } }: Call): Refusal | null {
  if (callback === null || caller.callbacks.includes(callback)) return null;
  return refuseJson(
    `The callback is not among the addresses of the caller ${caller.name}.`,
    caller.callbacks.length === 0 ? "It has none: poll instead." : `Send one of ${caller.callbacks.join(", ")}.`,
  );
}

async function checkForCredentials(commandDeps: CommandDeps, { asked, key }: Call): Promise<Refusal | null> {
  // The callback is not checked, because the admin configured its address.
  const { callback: _, ...body } = asked.body;
  const found = findCredentials({ ...body, "Idempotency-Key": key });
  if (found.length > 0) return refuseCredentials(found);
  // Keys that pass one by one may be redacted once the card joins them.
  const joined = parameterLines(asked.parameters).flatMap((line) => findCredentials(line, "the path of a parameter"));
  return refuseCredentials(joined.length > 0 ? joined : await commandDeps.credentialsIn(JSON.stringify(body, null, 1)));
}
