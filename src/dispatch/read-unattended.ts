// Runs a read command for a channel while nobody waits, with a given person's rights and under the policy.

import type { Message } from "../core/messages/message.ts";
import type { Person } from "../core/person.ts";
import { isRefusal, type Refusal } from "../core/refusal.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import type { CommandContext } from "../core/verbs/context.ts";
import { checkEverAllowed } from "./decide/ever-allowed.ts";
import { answerAs, readAs } from "./handle-read.ts";
import type { CommandDeps } from "./handling.ts";
import { settleArguments } from "./resolve/settle.ts";

export interface UnattendedRead {
  readonly person: Person;
  /** Everybody in it will see the answer. */
  readonly channelId: string;
  /** The default for a target that names no cluster. */
  readonly cluster: string | null;
  /** The read repeats by itself, so the audit log records what is announced, and not each read. */
  readonly isRoutine?: true;
}

export async function readUnattended(
  commandDeps: CommandDeps,
  { person, channelId, cluster, isRoutine }: UnattendedRead,
  command: string,
): Promise<Message | Refusal> {
  const { deps } = commandDeps;
  const parsed = deps.language.parse(escapedText(command), deps.verbs);
  if (isRefusal(parsed)) return parsed;
  const denied = checkEverAllowed(deps, parsed.action, person);
  if (denied !== null) return denied;
  const ports = commandDeps.portsFor(person, parsed.action);
  const commandContext: CommandContext = { person, requestedAt: deps.clock.now(), channelId, isShared: true };
  const settled = settleArguments(parsed, commandContext);
  const context = { objects: [], cluster, namespace: null };
  const invoked = isRefusal(settled) ? settled : await deps.language.invoke(ports.clusters, settled, context);
  if (isRefusal(invoked)) return invoked;
  return (isRoutine ? answerAs : readAs)(commandDeps, { person, ports, invoked, commandContext });
}
