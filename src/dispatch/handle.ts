// Handles one command from text to reply: identifies the sender, parses, checks, then reads or requests a change.

import { behindVotes } from "../core/async/votes-first.ts";
import type { Person } from "../core/person.ts";
import type { CommandInput, Reply } from "../core/ports/surface.ts";
import { isRefusal, type Refusal } from "../core/refusal.ts";
import { credentialRefusal } from "../core/secrets/credentials.ts";
import type { CommandContext } from "../core/verbs/context.ts";
import { readAttachedValue } from "./attached-value.ts";
import { buildCommandContext } from "./command-context.ts";
import { checkNoCredential, redactIfStopping, reportCredential, withRotationHint } from "./credentials.ts";
import { withAwaitedApproval } from "./decide/awaits-approval.ts";
import { checkEverAllowed } from "./decide/ever-allowed.ts";
import { replyToSignInAgain } from "./decide/expired-groups.ts";
import { mayShow } from "./decide/may-read.ts";
import { withSetupHint } from "./decide/missing-setup.ts";
import { withSignInHint } from "./decide/sign-in-first.ts";
import { handleChange } from "./handle-change.ts";
import { runImmediate } from "./handle-own.ts";
import { answerAs, noteRead } from "./handle-read.ts";
import type { CommandDeps, FailedCommand, ResolvedCommand, TypedLine } from "./handling.ts";
import { firstResult } from "./hooks.ts";
import { mayGuess, offerIfGuess, withCommandShown, withoutGuessedChange } from "./inexact-text.ts";
import { offerIfLate, withAgeIfLate } from "./late-command.ts";
import { readAroundDocument } from "./parse/around-document.ts";
import { findDefaultScope, withThreadRequest } from "./parse/default-scope.ts";
import { findPairsVerb } from "./parse/escape-values.ts";
import { manifestForm } from "./parse/forms.ts";
import { invoke } from "./parse/invoke.ts";
import { withNextCommand } from "./parse/next-command.ts";
import { checkNoAttachment } from "./parse/pair-args.ts";
import { parse } from "./parse/parse.ts";
import type { Parsed } from "./parse/parsed.ts";
import { respell } from "./parse/respell.ts";
import type { DefaultScope } from "./parse/target-query.ts";
import { withWholeChoices } from "./parse/verbatim/choices.ts";
import { splitVerbatim } from "./parse/verbatim/split.ts";
import { refusePipe, splitPipe } from "./pipes/split.ts";
import { invokeCanI } from "./planned-question.ts";
import { findHidden, withoutDetails } from "./privacy/commands.ts";
import { privateRefusal } from "./privacy/messages.ts";
import { recordedRefusal, refusal } from "./refused.ts";
import { checkReason } from "./timed-reason.ts";

/** Pass `parsed` if the caller has already parsed the text. */
export async function handle(
  commandDeps: CommandDeps,
  input: CommandInput,
  parsed: Parsed | Refusal = parse(input.text, commandDeps.deps.verbs),
): Promise<Reply> {
  const { deps } = commandDeps;
  const run: TypedLine["run"] = (...line) => handleLine(commandDeps, ...line);
  const reply = firstResult(deps, ({ expand }) => expand?.(deps, { input, parsed, run })) ?? run(input, parsed);
  return withAgeIfLate(input, await reply);
}

async function handleLine(commandDeps: CommandDeps, input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> {
  const answered = withCommandShown(
    await replyTo(commandDeps, { ...input, isFromPerson: true }, parsed),
    input.text,
    parsed,
  );
  const reply = await withSignInHint(commandDeps.deps, input.origin.account.userId, answered);
  if (reply.kind !== "refusal") return reply;
  const { deps } = commandDeps;
  const why = isRefusal(parsed) ? reply.refusal : withSetupHint(deps.config, parsed.action, reply.refusal);
  const replaced = await firstResult(deps, ({ afterRefusal }) => afterRefusal?.(commandDeps, input, why));
  return { ...reply, refusal: replaced ?? why };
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
  // From here on the text holds no credential and may be repeated. A form keeps its input and is corrected there.
  const run = (line: CommandInput, command: Parsed | Refusal) => replyWithHints(commandDeps, line, command);
  const text = readAroundDocument(input, deps.verbs);
  if (isRefusal(text)) return refusal(text);
  if (text !== input.text) return run({ ...input, text }, parse(text, deps.verbs));
  const piped = mayGuess(input) ? splitPipe(input.text, deps.verbs) : null;
  const filtered = piped && (await (await import("./pipes/reply.ts")).replyWithPipe(deps, input, piped, run));
  return filtered ?? run(input, parsed);
}

async function replyWithHints(commandDeps: CommandDeps, input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> {
  const { deps } = commandDeps;
  const { origin } = input;
  const reply = await converse(commandDeps, { input, parsed });
  if (reply.kind !== "refusal") return reply;
  const hinted = await withHints(commandDeps, { input, parsed }, refusal(withRotationHint(reply.refusal, origin)));
  return hinted.kind === "refusal" ? refusal(withWholeChoices(hinted.refusal, input, deps.verbs)) : hinted;
}

type ParsedInput = { readonly input: CommandInput; readonly parsed: Parsed | Refusal };

function converse(commandDeps: CommandDeps, typed: ParsedInput): Promise<Reply> {
  const asTyped = () => replyToParsed(commandDeps, typed.input, typed.parsed);
  const run = async (input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> =>
    withHints(commandDeps, { input, parsed }, await replyToParsed(commandDeps, input, parsed));
  return guessingHooks(commandDeps)?.converse(commandDeps, { ...typed, asTyped, run }) ?? asTyped();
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

async function rereadCommand(
  commandDeps: CommandDeps,
  typed: ParsedInput,
  code: FailedCommand["code"],
  refused: RefuseReply,
): Promise<Reply | null> {
  const run = async (input: CommandInput, parsed: Parsed): Promise<Reply> =>
    withHints(commandDeps, { input, parsed }, await replyToParsed(commandDeps, { ...input, isReread: true }, parsed));
  return (await guessingHooks(commandDeps)?.reread(commandDeps, { ...typed, code, run, refused })) ?? null;
}

const guessingHooks = ({ deps }: CommandDeps) => firstResult(deps, ({ guessing }) => guessing);

type RefuseReply = (refusal: Refusal) => Promise<Reply>;

async function replyToParsed(commandDeps: CommandDeps, input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> {
  const { deps } = commandDeps;
  const { origin } = input;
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

/** Replies as a known person. Also used for accounts and agents, which have no Slack user. */
export async function replyAs(commandDeps: CommandDeps, input: CommandInput, sender: Actor): Promise<Reply> {
  const reply = await replyToPerson(commandDeps, input, sender);
  const offer = reply.kind === "form" ? offerIfGuess(input, sender.parsed) : null;
  return offer ?? replyToSignInAgain(commandDeps.deps, sender.person, reply);
}

type Actor = Pick<ResolvedCommand, "parsed" | "person">;

async function replyToPerson(commandDeps: CommandDeps, input: CommandInput, { parsed, person }: Actor): Promise<Reply> {
  const { deps } = commandDeps;
  const { origin } = input;
  const where = { userId: origin.account.userId, person, input };
  const channel = await deps.people.channel(origin.channelId);
  if (isRefusal(channel)) return recordedRefusal(commandDeps, parsed, where, channel);
  const refused: RefuseReply = (why) => recordedRefusal(commandDeps, parsed, where, why);
  const otherReading = (code: FailedCommand["code"]) => rereadCommand(commandDeps, { input, parsed }, code, refused);
  const denied = checkEverAllowed(deps, parsed.action, person);
  if (denied !== null) return (await otherReading(denied.code)) ?? refused(denied);
  const badReason = await checkReason(deps, parsed, { input, person });
  if (badReason !== null) return refusal(badReason);
  const meant = guessingHooks(commandDeps)?.wouldBeMisread(parsed, input) ? await otherReading(null) : null;
  if (meant !== null) return meant;
  const commandContext = await buildCommandContext(deps, input, { parsed, person, channel });
  if (isRefusal(commandContext)) return recordedRefusal(commandDeps, parsed, where, commandContext);
  const hidden = await findHidden(deps, parsed, commandContext);
  // A verb that stops something skips only this privacy check. A change is refused, because its card would name it.
  if (hidden !== null && !(parsed.action.kind === "own" && parsed.action.stops))
    return recordedRefusal(commandDeps, parsed, where, privateRefusal(hidden));
  const scope = await findDefaultScope(deps, origin, {
    channelName: channel.name,
    service: commandContext.incident?.service ?? null,
  });
  const context: DefaultScope = { ...scope, mayShow: (target) => mayShow(deps, person, target) };
  const withDocument = await readDocument(commandDeps, parsed, { input, context, person });
  if (withDocument.kind !== "parsed") return withDocument;
  const ports = commandDeps.portsFor(person, parsed.action);
  const settled = settleArguments(withDocument.parsed, commandContext);
  if (isRefusal(settled)) return (await otherReading(settled.code)) ?? refused(settled);
  const invoked = await (settled.action.name === "can-i"
    ? invokeCanI(deps.verbs, ports.clusters, { parsed: settled, context })
    : invoke(ports.clusters, settled, context));
  const partial = { input, person, parsed, context };
  const forms = firstResult(deps, (feature) => feature.forms);
  const orForm = (run: () => Promise<Reply>) => forms?.orForm(commandDeps, partial, run) ?? run();
  if (isRefusal(invoked))
    return (
      (await otherReading(invoked.code)) ??
      (await forms?.askForMissing(commandDeps, partial, invoked)) ??
      refused(invoked)
    );
  if (input.isFiltered && parsed.action.kind !== "read") return refusal(refusePipe(parsed.action));
  const offer = offerIfGuess(input, parsed) ?? (await offerIfLate(deps, input, parsed));
  if (offer !== null) return offer;
  const command = {
    input,
    person,
    ports,
    parsed: withDocument.parsed,
    invoked,
    commandContext,
    context,
    otherReading,
  };
  switch (parsed.action.kind) {
    case "read":
      return read(commandDeps, command);
    case "change":
      return orForm(() => handleChange(commandDeps, command));
    case "own":
      return hidden === null
        ? orForm(() => runImmediate(commandDeps, command))
        : withoutDetails(await runImmediate(commandDeps, command), parsed.action.name, hidden);
  }
}

/** Makes arguments that depend on the current time or scope explicit, before anything uses them. */
export function settleArguments(parsed: Parsed, { person, requestedAt }: CommandContext): Parsed | Refusal {
  const { action, typed, cluster, namespace } = parsed;
  const settled = action.settle?.(typed, { now: requestedAt, zone: person.zone, cluster, namespace }) ?? typed;
  return isRefusal(settled) ? settled : { ...parsed, typed: settled };
}

type WithDocument = { readonly kind: "parsed"; readonly parsed: Parsed } | Exclude<Reply, { kind: "nothing" }>;

/** A verb that takes a manifest gets the attached one. Otherwise the surface opens a form for it. */
async function readDocument(
  commandDeps: CommandDeps,
  parsed: Parsed,
  source: { readonly input: CommandInput; readonly context: DefaultScope; readonly person: Person },
): Promise<WithDocument> {
  const { attachment } = parsed.action;
  if (attachment !== undefined) return readAttachedValue(commandDeps, { parsed, attachment }, source);
  const key = Object.entries(parsed.action.params).find(([, param]) => param.place === "document")?.[0];
  const unused = key === undefined && source.input.document !== null ? checkNoAttachment(parsed.action) : null;
  if (unused !== null) return { kind: "refusal", refusal: unused };
  if (key === undefined) return { kind: "parsed", parsed };
  const { document, text } = source.input;
  const { documentForm, name: verb } = parsed.action;
  if (document === null && documentForm !== undefined) return { kind: "form", form: { ...documentForm, verb, text } };
  if (document === null) return { kind: "form", form: manifestForm(commandDeps.deps, parsed, source.context, text) };
  const found = await commandDeps.credentialsIn(document.text);
  const leak = credentialRefusal(documentForm === undefined ? "manifest" : key, found);
  if (leak !== null)
    return reportCredential(commandDeps.deps, source.input.origin, { command: verb, refusal: leak, by: source.person });
  return { kind: "parsed", parsed: { ...parsed, typed: { ...parsed.typed, [key]: document.text } } };
}

async function read(commandDeps: CommandDeps, command: ResolvedCommand): Promise<Reply> {
  const { deps } = commandDeps;
  let answer = await behindVotes(() => answerAs(commandDeps, command));
  const code = isRefusal(answer) ? answer.code : answer.isEmpty && "no-metrics";
  const meant = code ? await command.otherReading?.(code) : null;
  if (meant) return meant;
  noteRead(commandDeps, command, answer);
  for (const { afterRead } of deps.features)
    if (afterRead !== undefined) answer = await afterRead(deps, command, answer);
  if (isRefusal(answer)) return refusal(answer);
  return { kind: "message", message: answer, audience: command.commandContext.isShared ? "channel" : "asker" };
}
