// Decides for the admission webhook whether a stream into a pod is an approved command, a recorded shell or a grant's.
// A stream is admitted only once its audit record is committed.

import { isDeepStrictEqual } from "node:util";
import { parseRequestId, type RequestId } from "../../core/ids.ts";
import { approvedGroup } from "../../core/kube/approved-group.ts";
import type { AuditEvent } from "../../core/records/audit.ts";
import { execEffect, findPodCommand, isPodCommand } from "../../core/records/pod-command.ts";
import type { Request } from "../../core/records/request.ts";
import { redactedStart } from "../../core/secrets/redacted-start.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { hourMs } from "../../core/time/duration.ts";
import { writingAccounts } from "../../kubernetes/rbac-accounts.ts";
import type { PodStream } from "../../kubernetes/streams/hint.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import type { Deps } from "../deps.ts";
import { isApprovedDigest } from "./approved-digest.ts";
import { findHeldGrant } from "./grants.ts";
import { findClaimedShell, isShellClaim, isStarting } from "./recorded-shells.ts";

export interface StreamAdmission extends PodStream {
  /** The request that the caller's `extra` user info names, or "". */
  readonly claim: string;
  readonly user: string;
  readonly groups: readonly string[];
}

export type StreamDeps = Pick<Deps, "store" | "config" | "inForce" | "clock" | "channels" | "checkChangesAllowed">;

/** Far longer than a step stays `intended` under a lease. */
const usedForMs = 24 * hourMs;

export async function isStreamAdmitted(deps: StreamDeps, stream: StreamAdmission): Promise<boolean> {
  // The answer rests on the store, the audit log and the clock. A restored backup, for one, may lack a revocation.
  if (deps.checkChangesAllowed() !== null) return false;
  if (isShellClaim(stream.claim)) return admitShellOnce(deps, stream);
  // A grant of the requester must not let the bot send anything but the approved command.
  return stream.claim === "" ? admitHolder(deps, stream) : admitCommandOnce(deps, stream);
}

async function admitHolder(deps: StreamDeps, stream: StreamAdmission): Promise<boolean> {
  const grant = await findHeldGrant(deps, stream);
  if (grant === null) return false;
  return deps.store.transact(async (tx) => {
    // Somebody may have revoked it meanwhile.
    if ((await tx.grants.get(grant.id))?.state !== "active") return false;
    await appendAudit(tx, admittedEvent(stream, grant.id, grant.beneficiary.userId), deps.channels.audit);
    return true;
  });
}

/** The longest name of a pod. The caller chooses these texts. */
const maxDetailLength = 253;
const shorten = (text: string): string =>
  redactedStart(text, maxDetailLength, redact).start.slice(0, maxDetailLength).toWellFormed();

/** Arguments are left out, because nobody has checked them for passwords. */
function admittedEvent(stream: StreamAdmission, request: RequestId, holder: string | null): AuditEvent {
  const { cluster, user, namespace, pod, container, subresource, command, stdin, tty } = stream;
  const texts = { user, namespace, pod, container, subresource, program: command[0]?.split(/\s/, 1)[0] ?? "" };
  const shortened = Object.fromEntries(Object.entries(texts).map(([key, text]) => [key, shorten(text)]));
  const details = { cluster, ...shortened, stdin, tty, holder };
  return { ...plainEvent("stream.admitted", { actor: null, details }), request };
}

/**
 * Admission can't see standard input. Without the limit of one use, whoever can impersonate the approved group could
 * run an approved `sh` again with a script of their own. The API server asks once for each stream.
 */
async function admitCommandOnce(deps: StreamDeps, stream: StreamAdmission): Promise<boolean> {
  const { store, clock } = deps;
  const id = parseRequestId(stream.claim);
  if (id === null || !isApprovedCaller(deps, stream)) return false;
  const request = await store.requests.get(id);
  if (request === null || !isSendingCommand(request, clock.now()) || !isPlannedCommand(request, stream)) return false;
  if (!(await isApprovedDigest(store, request))) return false;
  return store.transact(async (tx) => {
    if (!(await tx.seen.mark(`admitted-command:${id}`, clock.now() + usedForMs))) return false;
    await appendAudit(tx, admittedEvent(stream, id, null), deps.channels.audit);
    return true;
  });
}

/** A second stream under the same claim would be a shell that nobody records. */
async function admitShellOnce(deps: StreamDeps, stream: StreamAdmission): Promise<boolean> {
  const { store, clock } = deps;
  const shell = await findClaimedShell(deps, stream);
  if (shell === null) return false;

  return store.transact(async (tx) => {
    // Somebody may have ended either of them meanwhile.
    const [current, grant] = [await tx.shells.get(shell.id), await tx.grants.get(shell.grant)];
    if (current === null || !isStarting(current, clock.now()) || grant?.state !== "active") return false;
    if (!(await tx.seen.mark(`admitted-shell:${shell.id}`, clock.now() + usedForMs))) return false;

    const event = admittedEvent(stream, shell.grant, shell.holder.userId);
    await appendAudit(tx, { ...event, details: { ...event.details, shell: shell.id } }, deps.channels.audit);
    return true;
  });
}

function isApprovedCaller({ config, inForce }: StreamDeps, { user, groups }: StreamAdmission): boolean {
  return (
    groups.includes(approvedGroup(execEffect, config.installation)) ||
    writingAccounts(inForce()).some((account) => account.user === user)
  );
}

/** The lease ends the wait for a command whose process died after it recorded the intent. */
function isSendingCommand({ state, plan, execution }: Request, now: number): boolean {
  const index = plan.changes.findIndex(isPodCommand);
  return (
    state === "executing" &&
    execution !== null &&
    now < execution.leaseUntil &&
    execution.steps.some((step) => step.index === index && step.state === "intended")
  );
}

function isPlannedCommand({ plan }: Request, stream: PodStream): boolean {
  const planned = findPodCommand(plan.changes);
  if (planned?.mode !== "exec" || planned.pod === null) return false;
  const { pod, container, command, script } = planned;
  return (
    stream.subresource === "exec" &&
    !stream.tty &&
    isDeepStrictEqual(
      [stream.cluster, stream.namespace, stream.pod, stream.container, stream.command, stream.stdin],
      [pod.cluster, pod.namespace, pod.name, container, command, script !== undefined],
    )
  );
}
