// Decides who may see a request's output, and records each showing.
import { retypePart } from "../../core/hint.ts";
import type { RequestId } from "../../core/ids.ts";
import type { Person, PersonRef } from "../../core/person.ts";
import type { ShownOutput } from "../../core/ports/outputs.ts";
import { outputLifetimeMs } from "../../core/records/output.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import { formatDuration } from "../../core/time/duration.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { requestEvent } from "../audit-events.ts";
import type { Deps } from "../deps.ts";
import { recordAudit } from "../record-audit.ts";
import { outputTotals, wasOutputSaved } from "./save.ts";

/**
 * A request that was made after a sign-in needs that sign-in: the Slack account may have gone to somebody else. An agent
 * gets only the output of what it proposed itself.
 */
export function isOwner(owner: PersonRef, person: Person): boolean {
  const hasSignedInSince = !owner.human.startsWith("oidc:") && person.account.userId === owner.userId;
  const isSameAgent = person.agent === undefined || person.agent.client === owner.agent?.client;
  return (person.human === owner.human || hasSignedInSince) && isSameAgent && person.runsAs === undefined;
}

/** Returns the output only after the audit log has recorded that it is shown. */
export async function showOutput(deps: Deps, id: RequestId, context: CommandContext): Promise<ShownOutput | Refusal> {
  const { person, channelId } = context;
  const refused = checkPrivateAnswer(id, context) ?? deps.checkAuditWritable();
  if (refused !== null) return refused;
  const request = await deps.store.requests.get(id);
  if (request === null) return refuse("no-such-request", `There is no request ${id}.`, "Older ones: `/ops audit`");
  if (!isOwner(request.requester, person))
    return refuse(
      "not-yours",
      `Only the requester of ${id} can see its output.`,
      "If that is you, sign in as you did then: `/ops login`",
    );
  const saved = await deps.store.outputs.get(id);
  if (saved === null || deps.clock.now() >= saved.expiresAt) return refuseMissing(deps, id);
  const fields = { actor: person, channel: channelId, details: outputTotals(saved.output) };
  await deps.store.transact((tx) => recordAudit(deps, tx, requestEvent("output.shown", request, fields)));
  deps.nudge();
  return { saved, title: request.plan.title };
}

function checkPrivateAnswer(id: RequestId, { isShared, isPressed }: CommandContext): Refusal | null {
  if (isShared === true)
    return refuse("bad-argument", "Output is never shared in a channel.", `To see it alone: \`/ops output ${id}\``);
  // Anybody with the bot's token can forge a button, and then read the file in the direct messages.
  return isPressed === true ? refuse("forged-vote", "A button can't show output.", retypePart(`output ${id}`)) : null;
}

async function refuseMissing(deps: Deps, id: RequestId): Promise<Refusal> {
  return (await wasOutputSaved(deps, id))
    ? refuse(
        "no-output",
        `The output of ${id} has expired. It is kept for ${formatDuration(outputLifetimeMs)}, and is not in backups.`,
        "Look for it in your direct messages with the bot.",
      )
    : refuse("no-output", `${id} has no output. A command has output once it has ended.`, `See \`/ops request ${id}\``);
}
