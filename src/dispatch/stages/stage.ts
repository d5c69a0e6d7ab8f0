// What the stages of a command share: the command as they get it, and the ways to end it early.

import type { Question } from "../../core/policy/policy.ts";
import type { Reply } from "../../core/ports/surface.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { CommandDeps, FailedCommand, ResolvedCommand } from "../handling.ts";
import { recordedRefusal } from "../refused.ts";

/** A parsed command of a known person. Nothing else about it is checked yet. */
export type SentCommand = Pick<ResolvedCommand, "input" | "parsed" | "person">;

export interface ChangeCommand extends ResolvedCommand {
  /** The rule for which the bot added the undo to this command. */
  readonly undoDemandedBy?: string | undefined;
}

/** The command ends at this stage. */
export interface Answered {
  readonly kind: "answered";
  readonly reply: Reply;
}

export const answered = (reply: Reply): Answered => ({ kind: "answered", reply });

/** Refuses a command that is not resolved yet, and records that. */
export function refuseSent(commandDeps: CommandDeps, sent: SentCommand, why: Refusal): Promise<Reply> {
  const { input, parsed, person } = sent;
  return recordedRefusal(commandDeps, parsed, { userId: input.origin.account.userId, person, input }, why);
}

/** Refuses a change, and records that. `question` is what the policy has denied. */
export function refuseChange(
  commandDeps: CommandDeps,
  { input, parsed, person, opensForm }: ResolvedCommand,
  why: Refusal,
  question?: Question,
): Promise<Reply> {
  const sender = { userId: person.account.userId, person, input, opensForm };
  return recordedRefusal(commandDeps, parsed, sender, why, question);
}

/** Returns the reply to what else the line may mean, such as a name that was not typed exactly, or null. */
export function findOtherReading(
  commandDeps: CommandDeps,
  sent: SentCommand,
  code: FailedCommand["code"],
): Promise<Reply | null> {
  const { input, parsed } = sent;
  const refuse = (why: Refusal): Promise<Reply> => refuseSent(commandDeps, sent, why);
  return commandDeps.deps.language.reread(commandDeps, { input, parsed }, code, refuse);
}

/** Refuses a command only if its line means nothing else. */
export async function rereadOrRefuse(commandDeps: CommandDeps, sent: SentCommand, why: Refusal): Promise<Reply> {
  const meant = await findOtherReading(commandDeps, sent, why.code);
  return meant ?? refuseSent(commandDeps, sent, why);
}
