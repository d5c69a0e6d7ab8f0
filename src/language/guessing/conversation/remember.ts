// Notes what each of a person's lines was about. It asks no cluster, so that an exact command costs nothing more.

import { createHash } from "node:crypto";
import { distinctBy } from "../../../core/lists.ts";
import type { Message } from "../../../core/messages/message.ts";
import type { CommandInput, Reply } from "../../../core/ports/surface.ts";
import type { ConversationLine, SpelledTarget } from "../../../core/records/conversation.ts";
import type { NamedObject } from "../../../core/records/diagnosed-cause.ts";
import { isOffer, isRefusal, type Refusal } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { Deps } from "../../../dispatch/deps.ts";
import type { ResolvedCommand } from "../../../dispatch/handling.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";
import { exactTarget } from "../../../dispatch/resolve/target.ts";
import { parse } from "../../parse/parse.ts";
import { addOwnLine, addPublicAnswer, hasReplicas } from "./memory.ts";
import { areSameTarget, exactly, maxTargets, repeatable, spelledObject, spelledTargets } from "./spelled.ts";

type About = Pick<ConversationLine, "targets" | "command" | "fixes">;

/** Slack may shorten and escape a message's text, so only its first letters and digits count. */
export const answerDigest = (text: string): string =>
  createHash("sha256").update(text.slice(0, 400).replaceAll(/\W/g, "").slice(0, 100)).digest("base64url").slice(0, 16);

export async function rememberRead(
  deps: Deps,
  { input, parsed, invoked, commandContext }: ResolvedCommand,
  answer: Message | Refusal,
): Promise<Message | Refusal> {
  if (input.isFromPerson !== true || isRefusal(answer)) return answer;
  const [target] = Object.values(invoked.targets);
  const found = target?.kind === "object" ? [] : (answer.gist?.problems ?? []).flatMap(({ workloads }) => workloads);
  const exact = target && (target.kind === "object" || parsed.typed.target !== undefined) ? exactTarget(target) : null;
  const named =
    exact === null ? spelledTargets({ ...parsed, typed: invoked.invocation.args }, parsed) : [exactly(exact)];
  const targets = found.length > 0 ? distinctObjects(found) : named;
  const fixes = answer.gist?.causes
    ?.flatMap(({ offers, isRisk }) => (isRisk ? [] : offers))
    .flatMap(({ verb, command }) => (deps.verbs.get(verb)?.kind === "change" ? command : []));
  if (targets === null && fixes === undefined) return answer;
  const about = { targets: targets ?? [], ...repeatable(parsed), ...(fixes && { fixes: [...new Set(fixes)] }) };
  note(deps, input, about);
  if (commandContext.isShared && input.origin.threadTs === null && about.targets.length > 0) {
    const line = toLine(deps, input, { targets: about.targets });
    addPublicAnswer(deps, input.origin, { ...line, answer: answerDigest(answer.summary) });
  }
  return answer;
}

const distinctObjects = (objects: readonly NamedObject[]): readonly SpelledTarget[] =>
  distinctBy(objects.map(spelledObject), (target) => target.text).slice(0, maxTargets);

/** For every reply but the answer of a read. `typed` is null if the line has a pronoun in place of a name. */
export function rememberReply(deps: Deps, input: CommandInput, typed: Parsed | Refusal | null, reply: Reply): void {
  const commands = meantCommands(deps, typed, reply);
  const request = reply.kind === "message" ? reply.request : undefined;
  if (reply.kind === "message" && commands[0]?.action.kind === "read") return;
  // Every replica finds a request in the database, so a change costs no further write.
  if (request !== undefined && hasReplicas(deps)) return;
  const named = commands.map((command) => spelledTargets(scheduled(deps, command)));
  const [first, second] = commands;
  // A line that was not understood may have named something else.
  const isUnclear = first === undefined && typed !== null && input.text.trim().includes(" ");
  if (request === undefined && !isUnclear && named.every((targets) => targets === null)) return;
  const targets = named.flatMap((found) => found ?? []).slice(0, maxTargets);
  note(deps, input, {
    targets: targets.length === 0 && request !== undefined ? [exactly(request, "request")] : targets,
    ...(first !== undefined && second === undefined && repeatable(first)),
  });
}

/** A schedule is about the target of its command. */
function scheduled({ verbs }: Deps, parsed: Parsed): Parsed {
  const inner = parsed.action.name === "schedule" ? parse(escapedText(parsed.typed.command ?? ""), verbs) : parsed;
  return isRefusal(inner) ? parsed : inner;
}

function meantCommands({ verbs }: Deps, typed: Parsed | Refusal | null, reply: Reply): readonly Parsed[] {
  const hasOffers = reply.kind === "refusal" && (isOffer(reply.refusal) || reply.refusal.code === "ambiguous-target");
  const offered = hasOffers ? (reply.refusal.choices ?? []).map(({ command }) => command) : [];
  const texts = reply.kind === "message" && reply.ran !== undefined ? [escapedText(reply.ran)] : offered;
  const all = texts.length > 0 ? texts.map((text) => parse(text, verbs)) : [typed];
  return all.flatMap((parsed) => (parsed === null || isRefusal(parsed) ? [] : parsed));
}

function toLine({ clock }: Deps, { origin, message }: CommandInput, about: About): ConversationLine {
  return { at: clock.now(), threadTs: origin.threadTs, ...(message && { ts: message.ts }), ...about };
}

/** Anybody with the bot's token can forge a button, so a button sets no target. One about something else ends the last. */
function note(deps: Deps, input: CommandInput, about: About): void {
  const { origin } = input;
  const isTyped = origin.surface !== "button" && origin.surface !== "shortcut";
  const pressed = about.targets.filter(({ verb }) => verb !== "request");
  if (!isTyped && pressed.length === 0) return;
  const line = toLine(deps, input, isTyped ? about : { targets: [] });
  addOwnLine(deps, origin, (newest) => (isTyped || (newest && !areSameTarget(newest.targets, pressed)) ? line : null));
}
