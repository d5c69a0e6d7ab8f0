// Gets the facts that a read would show a person, for code that needs them and not the answer.

import type { Person } from "../../core/person.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { decideRead } from "../decide/decide-read.ts";
import { checkEverAllowed } from "../decide/ever-allowed.ts";
import type { CommandDeps } from "../handling.ts";
import { pickPorts } from "../plan/prepare.ts";
import { questionOfRead } from "../plan/read-question.ts";
import type { Parsed } from "../resolve/parsed.ts";
import type { DefaultScope } from "../resolve/target-query.ts";

export interface Observer {
  readonly person: Person;
  readonly channelId: string;
  readonly context: DefaultScope;
}

/** Returns null if the read would be refused. The audit log records it as the person's read. */
export async function observeRead(
  { deps, portsFor, reads }: Pick<CommandDeps, "deps" | "portsFor" | "reads">,
  { person, channelId, context }: Observer,
  read: Parsed,
): Promise<{ readonly facts: unknown } | null> {
  const { action } = read;
  if (checkEverAllowed(deps, action, person) !== null) return null;
  const allPorts = portsFor(person, action);
  const ports = pickPorts(allPorts, action.needs);
  const invoked = await deps.language.invoke(allPorts.clusters, read, context);
  if (isRefusal(invoked)) return null;
  const readTargets = (await action.looksAt?.(ports, invoked.args)) ?? null;
  if (isRefusal(readTargets)) return null;
  const now = deps.clock.now();
  const question = questionOfRead(deps.clusters, invoked, { person, now, dryRun: false }, readTargets);
  if ((await decideRead(deps.policy(), allPorts.clusters, question)).kind === "deny") return null;
  const commandContext: CommandContext = { person, channelId, requestedAt: now, isShared: false };
  const facts = await action.observe?.(ports, invoked.args, commandContext);
  reads.note(person, action.name, channelId, isRefusal(facts) ? "refused" : "ok");
  return isRefusal(facts) ? null : { facts };
}
