// Handles one command from text to reply: identifies the sender, parses, checks, then reads or requests a change.

import { decidePolicy } from "../approvals/policy/policy.ts";
import type { Person } from "../core/person.ts";
import type { CommandInput, Reply } from "../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../core/refusal.ts";
import { credentialRefusal } from "../core/secrets/credentials.ts";
import type { OwnForm } from "../core/verbs/action.ts";
import type { CommandContext } from "../core/verbs/context.ts";
import { commandContextOf } from "./command-context.ts";
import { credentialInCommand, despiteCredential, reportCredential } from "./credentials.ts";
import { withAwaitedApproval } from "./decide/awaits-approval.ts";
import { checkEverAllowed } from "./decide/ever-allowed.ts";
import { replyToSignInAgain } from "./decide/expired-groups.ts";
import { withSetupHint } from "./decide/missing-setup.ts";
import { signInFirst } from "./decide/sign-in-first.ts";
import { handleChange } from "./handle-change.ts";
import { deniedCommand, readAs } from "./handle-read.ts";
import type { CommandDeps, ResolvedCommand } from "./handling.ts";
import { isFirst } from "./once.ts";
import { commandText } from "./parse/command-text.ts";
import { defaultScopeOf } from "./parse/default-scope.ts";
import { manifestForm } from "./parse/forms.ts";
import { invoke } from "./parse/invoke.ts";
import { withNextCommand } from "./parse/next-command.ts";
import { parse } from "./parse/parse.ts";
import type { Parsed } from "./parse/parsed.ts";
import { respelled } from "./parse/respell.ts";
import type { DefaultScope } from "./parse/target-query.ts";
import { pickPorts } from "./plan/prepare.ts";
import { questionOfImmediate } from "./plan/question.ts";
import { invokeCanI } from "./planned-question.ts";
import { hiddenIn, withoutDetails } from "./privacy/commands.ts";
import { privateRefusal } from "./privacy/messages.ts";
import { recordedRefusal, refusal } from "./refused.ts";

/** Pass `parsed` if the caller has already parsed the text. */
export async function handle(
  handling: CommandDeps,
  input: CommandInput,
  parsed: Parsed | Refusal = parse(input.text, handling.deps.verbs),
): Promise<Reply> {
  const reply = await signInFirst(handling.deps, input.origin.account.userId, await replyTo(handling, input, parsed));
  if (reply.kind !== "refusal" || isRefusal(parsed)) return reply;
  return refusal(withSetupHint(handling.deps.config, parsed.action, reply.refusal));
}

async function replyTo(handling: CommandDeps, typed: CommandInput, asTyped: Parsed | Refusal): Promise<Reply> {
  const { deps } = handling;
  const { origin } = typed;
  // The rate limit comes first and uses Slack's user id: a guest's refusals write audit records too.
  const limited = await handling.commandRate.take(origin.account.userId);
  if (limited !== null) return refusal(limited);
  const { input, parsed } = await respelled(deps, typed, asTyped);
  const leak = credentialInCommand(input, parsed);
  if (leak !== null) {
    const command = isRefusal(parsed) ? "a command" : parsed.action.name;
    const refused = await reportCredential(deps, origin, { command, refusal: leak });
    const clean = despiteCredential(command, input);
    return clean === null ? refused : replyTo(handling, clean, parse(clean.text, deps.verbs));
  }
  // From here on the text holds no credential and may be repeated. A form keeps its input and is corrected there.
  const reply = await replyToParsed(handling, input, parsed);
  if (reply.kind !== "refusal" || origin.surface === "form" || input.document !== null) return reply;
  const said = await withAwaitedApproval(
    deps.policyFile,
    isRefusal(parsed) ? undefined : parsed.action.system,
    reply.refusal,
  );
  return refusal(withNextCommand({ text: input.text, parsed, verbs: deps.verbs }, said));
}

async function replyToParsed(handling: CommandDeps, input: CommandInput, parsed: Parsed | Refusal): Promise<Reply> {
  const { deps } = handling;
  const { origin } = input;
  if (isRefusal(parsed)) return refusal(parsed);
  const person = await deps.people.person(origin.account.userId);
  if (isRefusal(person))
    return recordedRefusal(handling, parsed, { userId: origin.account.userId, person: null, input }, person);
  return replyAs(handling, input, { parsed, person });
}

/** Replies as a known person. Also used for accounts and agents, which have no Slack user. */
export async function replyAs(handling: CommandDeps, input: CommandInput, asked: Asked): Promise<Reply> {
  return replyToSignInAgain(handling.deps, asked.person, await replyToPerson(handling, input, asked));
}

type Asked = Pick<ResolvedCommand, "parsed" | "person">;

async function replyToPerson(handling: CommandDeps, input: CommandInput, { parsed, person }: Asked): Promise<Reply> {
  const { deps } = handling;
  const { origin } = input;
  const where = { userId: origin.account.userId, person, input };
  const channel = await deps.people.channel(origin.channelId);
  if (isRefusal(channel)) return recordedRefusal(handling, parsed, where, channel);
  const never = checkEverAllowed(deps, parsed.action, person);
  if (never !== null) return recordedRefusal(handling, parsed, where, never);
  const commandContext = await commandContextOf(deps, input, { parsed, person, channel });
  if (isRefusal(commandContext)) return recordedRefusal(handling, parsed, where, commandContext);
  const hidden = await hiddenIn(deps, parsed, commandContext);
  // Privacy takes from nobody the right to stop something. A change would name it on a card.
  if (hidden !== null && !(parsed.action.kind === "own" && parsed.action.stops))
    return recordedRefusal(handling, parsed, where, privateRefusal(hidden));
  const context = await defaultScopeOf(deps, origin, {
    channelName: channel.name,
    service: commandContext.incident?.service ?? null,
  });
  const withDocument = await documentOf(handling, parsed, { input, context, person });
  if (withDocument.kind !== "parsed") return withDocument;
  const ports = handling.portsFor(person, parsed.action);
  const settled = settleArguments(withDocument.parsed, commandContext);
  if (isRefusal(settled)) return recordedRefusal(handling, parsed, where, settled);
  const invoked = await (settled.action.name === "can-i"
    ? invokeCanI(deps.verbs, ports.clusters, { parsed: settled, context })
    : invoke(ports.clusters, settled, context));
  if (isRefusal(invoked)) return recordedRefusal(handling, parsed, where, invoked);
  const understood = { input, person, ports, parsed: withDocument.parsed, invoked, commandContext, context };
  switch (parsed.action.kind) {
    case "read":
      return read(handling, understood);
    case "change":
      return handleChange(handling, understood);
    case "own":
      return hidden === null
        ? runImmediate(handling, understood)
        : withoutDetails(await runImmediate(handling, understood), parsed.action.name, hidden);
  }
}

/** Makes arguments that depend on the current time or scope explicit, before anything uses them. */
export function settleArguments(parsed: Parsed, { person, requestedAt }: CommandContext): Parsed | Refusal {
  const { action, typed, cluster, namespace } = parsed;
  const settled = action.settle?.(typed, { now: requestedAt, zone: person.zone, cluster, namespace }) ?? typed;
  return isRefusal(settled) ? settled : { ...parsed, typed: settled };
}

type WithDocument = { readonly kind: "parsed"; readonly parsed: Parsed } | Exclude<Reply, { kind: "nothing" }>;

/** A verb that takes a manifest gets the one that came along, or the surface opens a form for it. */
async function documentOf(
  handling: CommandDeps,
  parsed: Parsed,
  said: { readonly input: CommandInput; readonly context: DefaultScope; readonly person: Person },
): Promise<WithDocument> {
  const key = Object.entries(parsed.action.params).find(([, param]) => param.place === "document")?.[0];
  if (key === undefined) return { kind: "parsed", parsed };
  const { document, text } = said.input;
  const { documentForm, name: verb } = parsed.action;
  if (document === null && documentForm !== undefined) return { kind: "form", form: { ...documentForm, verb, text } };
  if (document === null) return { kind: "form", form: manifestForm(handling.deps, parsed, said.context, text) };
  const found = await handling.credentialsIn(document.text);
  const leak = credentialRefusal(documentForm === undefined ? "manifest" : key, found);
  if (leak !== null)
    return reportCredential(handling.deps, said.input.origin, { command: verb, refusal: leak, by: said.person });
  return { kind: "parsed", parsed: { ...parsed, typed: { ...parsed.typed, [key]: document.text } } };
}

async function read(handling: CommandDeps, understood: ResolvedCommand): Promise<Reply> {
  const { deps } = handling;
  let answer = await readAs(handling, understood);
  for (const { afterRead } of deps.features)
    if (afterRead !== undefined) answer = await afterRead(deps, understood, answer);
  if (isRefusal(answer)) return refusal(answer);
  return { kind: "message", message: answer, audience: understood.commandContext.isShared ? "channel" : "asker" };
}

async function runImmediate(handling: CommandDeps, understood: ResolvedCommand): Promise<Reply> {
  const { deps } = handling;
  const { invoked, commandContext, person, ports, parsed, input } = understood;
  const { action } = invoked;
  const where = { userId: person.account.userId, person, input };
  const question = await questionOfImmediate(deps, invoked, { person, now: commandContext.requestedAt, dryRun: false });
  if (isRefusal(question)) return recordedRefusal(handling, parsed, where, question);
  const decision = decidePolicy(deps.policy(), question);
  if (decision.kind === "deny")
    return recordedRefusal(handling, parsed, where, deniedCommand(handling, understood, decision));
  if (action.typedOnly === true && input.origin.surface === "button") {
    const typed = commandText(action, invoked.invocation.args);
    const pressed = refuse("forged-vote", "A button can't give anybody access.", `Type \`/ops ${typed}\``);
    return recordedRefusal(handling, parsed, where, pressed);
  }
  const asks = await formOf(understood);
  if (isRefusal(asks)) return recordedRefusal(handling, parsed, where, asks);
  if (asks !== null) return { kind: "form", form: { verb: action.name, ...asks } };
  const { deliveryKey } = input.origin;
  // Marked outside the effect, which has its own transactions. After a crash in between, nothing was done or reported.
  if (!(await deps.store.transact((tx) => isFirst(tx, deliveryKey, deps.clock)))) return { kind: "nothing" };
  const done = await action.run?.(pickPorts(ports, action.needs), invoked.args, commandContext);
  if (done === undefined) throw new Error(`${action.name} does nothing`);
  const isPressedThere =
    !isRefusal(done) && done.repeats === commandContext.channelId && commandContext.isPressed === true;
  if (isPressedThere) return { kind: "nothing" };
  return isRefusal(done)
    ? recordedRefusal(handling, parsed, where, done)
    : { kind: "message", message: done, audience: "asker" };
}

/** The form that a verb asks for first; null where it has none, or where this is what came out of it. */
async function formOf({ ports, invoked, commandContext, input }: ResolvedCommand): Promise<OwnForm | Refusal | null> {
  const { action, args, invocation } = invoked;
  if (action.form === undefined) return null;
  const typed = Object.keys(invocation.args).filter((key) => action.params[key]?.place === "field");
  if (typed.length === 0) return action.form(pickPorts(ports, action.needs), args, commandContext);
  if (input.origin.surface === "form") return null;
  return refuse(
    "not-confirmed",
    `${action.name} must be confirmed in its own form.`,
    `Example: \`/ops ${action.examples[0]}\``,
  );
}
