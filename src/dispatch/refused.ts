// Builds the reply to a refused command, and records the refusal in the audit log.
import { recordedQuestion } from "../approvals/simulate/recorded-question.ts";
import type { Person } from "../core/person.ts";
import type { Question } from "../core/policy/policy.ts";
import type { CommandInput, Reply } from "../core/ports/surface.ts";
import type { Refusal } from "../core/refusal.ts";
import { appendAudit } from "./append-audit.ts";
import { plainEvent } from "./audit-events.ts";
import { markDelivery } from "./dedupe.ts";
import type { CommandDeps, OpensForm } from "./handling.ts";
import { privacyDetails } from "./privacy/commands.ts";
import { commandText } from "./resolve/command-text.ts";
import type { Parsed } from "./resolve/parsed.ts";

export function refusal(reason: Refusal): Reply {
  return { kind: "refusal", refusal: reason };
}

interface RefusedCommand {
  readonly userId: string;
  readonly person: Person | null;
  readonly input: CommandInput;
  readonly opensForm?: OpensForm | undefined;
}

/** Each refusal gets its own audit record, except a person's refused read, which is batched with the other reads. */
export async function recordedRefusal(
  commandDeps: CommandDeps,
  parsed: Parsed,
  refused: RefusedCommand,
  reason: Refusal,
  question?: Question,
): Promise<Reply> {
  const { deps, reads } = commandDeps;
  if (reason.code === "proof-required" || refused.opensForm?.(reason)) return refusal(reason);
  if (parsed.action.kind === "read" && refused.person !== null) {
    reads.note(refused.person, parsed.action.name, refused.input.origin.channelId, "refused");
    return refusal(reason);
  }
  const command = recordedCommand(parsed, reason, question !== undefined);
  const questionDetails = question === undefined ? {} : { question: recordedQuestion(question) };
  const privacy = await privacyDetails(deps, parsed, refused.input.origin.channelId);
  const details = {
    command,
    refusal: reason.code,
    says: reason.message,
    userId: refused.userId,
    ...(reason.cause === "manual-freeze" && { isManualFreeze: true }),
    ...questionDetails,
    ...privacy,
  };
  const event = plainEvent(parsed.action.name === "breakglass" ? "breakglass.refused" : "request.refused", {
    actor: refused.person,
    channel: refused.input.origin.channelId,
    outcome: "refused",
    details,
  });
  // A deployment that waits for a gate is requested again at each poll, with the same key.
  const key = reason.code === "gate-closed" ? refused.input.origin.deliveryKey : null;
  await deps.store.transact(async (tx) => {
    if (!key || (await markDelivery(tx, `gated:${key}`, deps.clock))) await appendAudit(tx, event, deps.channels.audit);
  });
  return refusal(reason);
}

/** A verb may recognise a credential that the audit log's own redaction does not. */
function recordedCommand({ action, typed }: Parsed, { code }: Refusal, isPlanned: boolean): string {
  if (code === "contains-credential") return action.name;
  const hidden = Object.entries(typed).map(([key, text]) => [key, action.params[key]?.hide?.(text) ?? text]);
  return commandText(action, isPlanned ? typed : Object.fromEntries(hidden));
}
