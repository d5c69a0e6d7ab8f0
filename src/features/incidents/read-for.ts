// Runs read commands for an incident with the rights of whoever named its service, never with the bot's own.

import { accountPerson, accountPrefix } from "../../core/account.ts";
import type { Message } from "../../core/messages/message.ts";
import type { Person } from "../../core/person.ts";
import { StoreUnavailable } from "../../core/ports/store.ts";
import type { Incident } from "../../core/records/incident.ts";
import { channelOf } from "../../core/records/incident.ts";
import type { Refusal } from "../../core/refusal.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import type { CommandContext } from "../../core/verbs/context.ts";
import { checkEverAllowed } from "../../dispatch/decide/ever-allowed.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { settleArguments } from "../../dispatch/handle.ts";
import { readAs } from "../../dispatch/handle-read.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { invoke } from "../../dispatch/parse/invoke.ts";
import { parse } from "../../dispatch/parse/parse.ts";

export async function readerOf(deps: Deps, { readAs: userId }: Incident): Promise<Person | Refusal> {
  if (!userId.startsWith(accountPrefix)) return deps.people.person(userId);
  const { accounts, incidents } = deps.inForce();
  const account = accounts.find(({ name }) => `${accountPrefix}${name}` === userId);
  if (account !== undefined) return accountPerson(account, incidents.timeZone);
  return refuse(
    "not-a-member",
    `The configuration no longer has the ${userId}.`,
    "Ask with your own rights: `/ops diagnose`",
  );
}

/** A fault becomes a refusal: people wait for this answer, and its job would fail again without a word. */
export async function readForIncident(
  handling: CommandDeps,
  incident: Incident,
  command: string,
): Promise<Message | Refusal> {
  try {
    return await read(handling, incident, command);
  } catch (error) {
    if (error instanceof StoreUnavailable) throw error;
    handling.deps.log.error("evidence was not read", {
      incident: incident.id,
      error: error instanceof Error ? error : undefined,
    });
    return refuse("internal", "The bot had an internal error.", `Ask its admin to search the log for ${incident.id}.`);
  }
}

async function read(handling: CommandDeps, incident: Incident, command: string): Promise<Message | Refusal> {
  const { deps } = handling;
  const person = await readerOf(deps, incident);
  if (isRefusal(person)) return person;
  const parsed = parse(escapedText(command), deps.verbs);
  if (isRefusal(parsed)) return parsed;
  const never = checkEverAllowed(deps, parsed.action, person);
  if (never !== null) return never;
  const ports = handling.portsFor(person, parsed.action);
  const commandContext: CommandContext = {
    person,
    requestedAt: deps.clock.now(),
    channelId: channelOf(incident) ?? "",
    isShared: true,
  };
  const settled = settleArguments(parsed, commandContext);
  const context = { objects: [], cluster: incident.service?.cluster ?? null, namespace: null };
  const invoked = isRefusal(settled) ? settled : await invoke(ports.clusters, settled, context);
  if (isRefusal(invoked)) return invoked;
  return readAs(handling, { person, ports, invoked, commandContext });
}
