// Answers a line that begins with a short command as its full command, and shows that command.

import { joinLines } from "../../core/hint.ts";
import type { CommandInput, Reply } from "../../core/ports/surface.ts";
import { hintOf, isRefusal, type Refusal, withHint } from "../../core/refusal.ts";
import { isOneEditApart } from "../../core/text/nearest.ts";
import { commandText, type Parsed, verbatimParam } from "../../dispatch/api/arguments.ts";
import { refusal, withCommandShown } from "../../dispatch/api/commands.ts";
import { checkEverAllowed } from "../../dispatch/api/policy.ts";
import type { Deps } from "../../dispatch/deps.ts";
import type { TypedLine } from "../../dispatch/handling.ts";
import { expand, splitFirstWord, type UsableShortCommand } from "./expand.ts";

/** Returns null for a line that has nothing to do with a short command. */
export function replyToShortCommand(
  deps: Deps,
  line: TypedLine,
  usable: readonly UsableShortCommand[],
): Promise<Reply> | null {
  const { input, parsed } = line;
  // A button holds the bot's own full command. An older one must not gain a new meaning.
  if (input.origin.surface === "button") return null;
  if (!isRefusal(parsed)) {
    const { word } = splitFirstWord(findQuotedCommand(parsed));
    const quoted = usable.find(({ name }) => name === word);
    if (quoted === undefined) return null;
    return replyWithHint(deps, line, quoted, `${parsed.action.name} needs the full command: ${shortFor(quoted)}`);
  }
  if (parsed.code !== "no-such-verb") return null;
  const { word } = splitFirstWord(input.text);
  const short = usable.find(({ name }) => name === word);
  if (short !== undefined) return replyExpanded(deps, line, short);
  const bare = word.replace(/^[*_~]+|[*_~.,!?]+$/g, "");
  // Words of two letters are one letter away from many others.
  const alike = usable.find(({ name }) => name === bare || (name.length > 2 && isOneEditApart(bare, name)));
  if (alike === undefined) return null;
  return replyWithHint(
    deps,
    line,
    alike,
    `A similar short command: \`/ops ${alike.name}\`, for \`/ops ${alike.command}\``,
  );
}

const findQuotedCommand = ({ action, typed }: Parsed): string =>
  (action.name === "schedule" ? typed.command : action.name === "can-i" ? typed.verb : undefined) ?? "";

const shortFor = ({ name, command }: UsableShortCommand): string => `“${name}” is short for \`/ops ${command}\``;

async function replyExpanded(deps: Deps, line: TypedLine, short: UsableShortCommand): Promise<Reply> {
  const { input, parsed } = expand(line.input, short, deps.verbs);
  const reply = await line.run(input, parsed);
  if (reply.kind === "message")
    return reply.ran !== undefined || isRefusal(parsed)
      ? reply
      : withCommandShown({ ...reply, ran: formatFullCommand(parsed) }, input.text, parsed);
  if (reply.kind !== "refusal" || reply.refusal.code === "busy") return reply;
  const denied = await checkMayUse(deps, input, short);
  if (denied === null) return refusal(withHint(joinLines([hintOf(reply.refusal), shortFor(short)]), reply.refusal));
  // The parser answers before anybody is looked up, and its refusal repeats the command.
  return isRefusal(parsed) && reply.refusal.code !== "contains-credential" ? refusal(denied) : reply;
}

/** The line is handled as typed. The hint never has a button, because a likeness of spelling must not lead to a change. */
async function replyWithHint(deps: Deps, line: TypedLine, short: UsableShortCommand, hint: string): Promise<Reply> {
  const reply = await line.run(line.input, line.parsed);
  if (reply.kind !== "refusal" || !reply.refusal.code.startsWith("no-such-")) return reply;
  if ((await checkMayUse(deps, line.input, short)) !== null) return reply;
  return refusal(withHint(joinLines([hint, hintOf(reply.refusal)]), reply.refusal));
}

/** A short command may name workloads and namespaces, so only people who may use its verb learn of it. */
async function checkMayUse(deps: Deps, { origin }: CommandInput, short: UsableShortCommand): Promise<Refusal | null> {
  const person = await deps.people.person(origin.account.userId);
  return isRefusal(person) ? person : checkEverAllowed(deps, short.fixed.action, person);
}

const maxShownLength = 400;

/** The reason and the text after `--` are the person's own words, and the card shows them. */
function formatFullCommand(parsed: Parsed): string {
  const { action, typed, dryRun, share } = parsed;
  const key = verbatimParam(action) ?? "";
  const { [key]: text, ...others } = typed;
  const command = commandText(action, others, { dryRun, share, place: parsed }) + (text === undefined ? "" : " -- …");
  return command.length > maxShownLength ? `${command.slice(0, maxShownLength)}…` : command;
}
