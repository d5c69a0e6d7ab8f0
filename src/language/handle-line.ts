// Handles a person's line: checks the rate and credentials, parses it, hands it to dispatch, and adds hints to a refusal.

import type { CommandInput, Reply } from "../core/ports/surface.ts";
import { isOffer, isRefusal, type Refusal } from "../core/refusal.ts";
import { reportCredential } from "../dispatch/credentials.ts";
import { checkAwaitedPlugin, withAwaitedApproval } from "../dispatch/decide/awaits-approval.ts";
import { withSetupHint } from "../dispatch/decide/missing-setup.ts";
import { withMeantNamespace } from "../dispatch/decide/mistyped-namespace.ts";
import { explainRefusedGroups } from "../dispatch/decide/refused-groups.ts";
import { withSignInHint } from "../dispatch/decide/sign-in-first.ts";
import { replyAs } from "../dispatch/handle.ts";
import type { CommandDeps, FailedCommand, TypedLine } from "../dispatch/handling.ts";
import { firstResult } from "../dispatch/hooks.ts";
import { mayGuess, withCommandShown, withoutGuessedChange } from "../dispatch/inexact-text.ts";
import { withAgeIfLate } from "../dispatch/late-command.ts";
import { withMentionNames } from "../dispatch/mention-names.ts";
import { recordedRefusal, refusal } from "../dispatch/refused.ts";
import { withThreadRequest } from "../dispatch/resolve/default-scope.ts";
import type { Parsed } from "../dispatch/resolve/parsed.ts";
import { checkNoCredential, redactIfStopping, withRotationHint } from "./credentials.ts";
import { checkWholeBlock } from "./cut-block.ts";
import { converse } from "./guessing/conversation/converse.ts";
import { mayAskAboutIncident } from "./guessing/questions/may-ask.ts";
import { reread, wordingCodes } from "./guessing/reread.ts";
import { readAroundDocument } from "./parse/around-document.ts";
import { findPairsVerb } from "./parse/escape-values.ts";
import { withNextCommand } from "./parse/next-command.ts";
import { parse } from "./parse/parse.ts";
import { respell } from "./parse/respell.ts";
import { withWholeChoices } from "./parse/verbatim/choices.ts";
import { splitVerbatim } from "./parse/verbatim/split.ts";
import { splitPipe } from "./pipes/split.ts";

/** Pass `parsed` if the caller has already parsed the text. */
export async function handle(
  commandDeps: CommandDeps,
  input: CommandInput,
  parsed: Parsed | Refusal = parse(input.text, commandDeps.deps.verbs),
): Promise<Reply> {
  const { deps } = commandDeps;
  const run: TypedLine["run"] = (...line) => handleLine(commandDeps, ...line);
  const line = { input, parsed, run };
  const asLine = () => firstResult(deps, ({ expand }) => expand?.(deps, line)) ?? run(input, parsed);
  const reply = mayHaveHereDocument(input) ? replyToScript(commandDeps, line, asLine) : asLine();
  if (input.origin.preface === undefined) return withAgeIfLate(input, await reply);

  const [answer, { withPreface }] = await Promise.all([reply, import("./preface.ts")]);
  return withAgeIfLate(input, withPreface(answer, input.origin.preface, deps.verbs));
}

/** A cheap check, so that other commands cost nothing. */
function mayHaveHereDocument({ origin, text, document }: CommandInput): boolean {
  if (origin.surface === "form" || origin.surface === "agent") return false;
  return /<<|&lt;&lt;/.test(text === "" ? (document?.text ?? "") : text);
}

async function replyToScript(commandDeps: CommandDeps, line: TypedLine, asLine: () => Promise<Reply>): Promise<Reply> {
  const { replyToHereDocument } = await import("./guessing/manifests/here-document.ts");
  return (await replyToHereDocument(commandDeps, line)) ?? asLine();
}

async function handleLine(commandDeps: CommandDeps, input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> {
  const answered = withCommandShown(
    await replyTo(commandDeps, { ...input, isFromPerson: true }, parsed),
    input.text,
    parsed,
  );
  const { deps } = commandDeps;
  const { userId } = input.origin.account;
  const reply = await withSignInHint(deps, userId, await withMeantNamespace(deps, { userId, parsed }, answered));
  if (reply.kind !== "refusal") return reply;
  const hinted = isRefusal(parsed) ? reply.refusal : withSetupHint(deps, parsed.action, reply.refusal);
  const why = (await explainRefusedGroups(deps, userId, hinted)) ?? hinted;
  const replaced = await firstResult(deps, ({ afterRefusal }) => afterRefusal?.(commandDeps, input, why));
  return { ...reply, refusal: await withTypedNames(deps, replaced ?? why, input.text) };
}

/** A refusal may quote the line. Its hints and what its buttons run keep the ids. */
async function withTypedNames({ people }: CommandDeps["deps"], why: Refusal, slackText: string): Promise<Refusal> {
  if (!/[@#]/.test(slackText)) return why;

  const named = (text: string): Promise<string> => withMentionNames(people, text, slackText);
  const choices = why.choices?.map(async (choice) => ({ ...choice, label: await named(choice.label) }));
  return { ...why, message: await named(why.message), ...(choices && { choices: await Promise.all(choices) }) };
}

async function replyTo(commandDeps: CommandDeps, typed: CommandInput, asTyped: Parsed | Refusal): Promise<Reply> {
  const { deps } = commandDeps;
  const { origin } = typed;
  // The rate limit comes first and uses Slack's user id: a guest's refusals write audit records too.
  const limited = await commandDeps.commandRate.take(origin.account.userId);
  if (limited !== null) return refusal(limited);
  const { input, parsed } = await respell(deps, typed, asTyped);
  const leak = checkNoCredential(input, parsed);
  if (leak !== null) {
    const meant = findPairsVerb(input.text, deps.verbs) ?? splitVerbatim(input.text, deps.verbs)?.action;
    const command = (isRefusal(parsed) ? meant : parsed.action)?.name ?? "a command";
    const refused = await reportCredential(deps, origin, { command, refusal: leak });
    const clean = redactIfStopping(command, input);
    return clean === null ? refused : replyTo(commandDeps, clean, parse(clean.text, deps.verbs));
  }
  const cut = checkWholeBlock(input, parsed);
  if (cut !== null) return refusal(cut);
  // From here on the text holds no credential and may be repeated. A form keeps its input and is corrected there.
  const run = (line: CommandInput, command: Parsed | Refusal) => replyWithHints(commandDeps, line, command);
  const text = readAroundDocument(input, deps.verbs);
  if (isRefusal(text)) return refusal(text);
  if (text !== input.text) return run({ ...input, text }, parse(text, deps.verbs));
  const piped = mayGuess(input) ? splitPipe(input.text, deps.verbs) : null;
  const filtered = piped && (await (await import("./pipes/reply.ts")).replyWithPipe(commandDeps, input, piped, run));
  return filtered ?? run(input, parsed);
}

async function replyWithHints(commandDeps: CommandDeps, input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> {
  const { deps } = commandDeps;
  const { origin } = input;
  const reply = await replyInConversation(commandDeps, { input, parsed });
  if (reply.kind !== "refusal") return reply;
  const hinted = await withHints(commandDeps, { input, parsed }, refusal(withRotationHint(reply.refusal, origin)));
  if (hinted.kind !== "refusal") return hinted;
  const why = withWholeChoices(hinted.refusal, input, deps.verbs);
  const isAboutWords = isOffer(why) || why.code === "bad-value" || wordingCodes.test(why.code);
  if (!isAboutWords || !mayGuess(input) || input.document !== null) return refusal(why);
  const { withoutUnorderedChange } = await import("./guessing/only-orders.ts");
  const typed = { text: input.text, parsed, verbs: deps.verbs };
  return refusal(withoutUnorderedChange(typed, why, deps.inForce().namedQueries));
}

type ParsedInput = { readonly input: CommandInput; readonly parsed: Parsed | Refusal };

async function replyInConversation(commandDeps: CommandDeps, typed: ParsedInput): Promise<Reply> {
  const asTyped = () => replyToParsed(commandDeps, typed.input, typed.parsed);
  const run = async (input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> =>
    withHints(commandDeps, { input, parsed }, await replyToParsed(commandDeps, input, parsed));
  const inConversation = () => converse(commandDeps, { ...typed, asTyped, run });
  if (!mayAskAboutIncident(typed.input, typed.parsed)) return inConversation();

  const { replyToIncidentQuestion } = await import("./guessing/questions/reply.ts");
  return replyToIncidentQuestion(commandDeps, { ...typed, asTyped: inConversation, run });
}

async function withHints({ deps }: CommandDeps, { input, parsed }: ParsedInput, reply: Reply): Promise<Reply> {
  if (reply.kind !== "refusal" || input.origin.surface === "form" || input.document !== null) return reply;
  const why = await withAwaitedApproval(
    deps.policyFile,
    isRefusal(parsed) ? undefined : parsed.action.system,
    reply.refusal,
  );
  return refusal(withoutGuessedChange(parsed, withNextCommand({ text: input.text, parsed, verbs: deps.verbs }, why)));
}

export function rereadCommand(
  commandDeps: CommandDeps,
  typed: ParsedInput,
  code: FailedCommand["code"],
  refused: FailedCommand["refused"],
): Promise<Reply | null> {
  const run = async (input: CommandInput, parsed: Parsed): Promise<Reply> =>
    withHints(commandDeps, { input, parsed }, await replyToParsed(commandDeps, { ...input, isReread: true }, parsed));
  return reread(commandDeps, { ...typed, code, run, refused });
}

async function replyToParsed(commandDeps: CommandDeps, input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> {
  const { deps } = commandDeps;
  const { origin } = input;
  const awaited = isRefusal(parsed) && parsed.code === "no-such-verb" ? checkAwaitedPlugin(deps, input.text) : null;
  if (awaited !== null) return refusal(awaited);
  if (isRefusal(parsed))
    return (
      (await rereadCommand(commandDeps, { input, parsed }, parsed.code, async (why) => refusal(why))) ?? refusal(parsed)
    );
  const person = await deps.people.person(origin.account.userId);
  if (isRefusal(person))
    return recordedRefusal(commandDeps, parsed, { userId: origin.account.userId, person: null, input }, person);
  const meant = origin.threadTs === null ? parsed : await withThreadRequest(deps, origin, parsed);
  return replyAs(commandDeps, input, { parsed: meant, person });
}
