// Handles a command that changes something: plans it, asks the policy, and creates a request or a dry run.

import { findBlockingFreeze } from "../approvals/freezes/manual-freezes.ts";
import { decidePolicy } from "../approvals/policy/policy.ts";
import { formatInitialNeed } from "../approvals/quorum/format-need.ts";
import { voteButtons } from "../changes/render/review.ts";
import { newRequestId } from "../core/ids.ts";
import { buttonRow } from "../core/messages/notice.ts";
import type { Decision, Freeze, Policy, Question } from "../core/policy/policy.ts";
import { asDiff } from "../core/policy/question.ts";
import type { Reply } from "../core/ports/surface.ts";
import { formatRequester } from "../core/records/agent-names.ts";
import { type Plan, settingChanges, withTypedAs } from "../core/records/plan.ts";
import type { Request } from "../core/records/request.ts";
import { runsDuringHalt } from "../core/records/runs-during-halt.ts";
import { findSql } from "../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../core/refusal.ts";
import { noUndoOfVerb, undoIfWorseParam } from "../core/verbs/undo-if-worse.ts";
import { appendAudit } from "./append-audit.ts";
import { plainEvent } from "./audit-events.ts";
import { policyWithFreezes } from "./decide/decide-now.ts";
import { lacksUndo, undoDemanded, unmetUndoRule } from "./decide/demanded-undo.ts";
import { withSqlHint } from "./decide/denied-sql.ts";
import { findMissingApprovals } from "./decide/eligibility.ts";
import { withPolicyCause } from "./decide/missing-setup.ts";
import { originOfCommand, withIncidents } from "./decide/with-incidents.ts";
import { refuseDeniedCommand } from "./handle-read.ts";
import type { CommandDeps, ResolvedCommand } from "./handling.ts";
import { conflictForm } from "./input-forms.ts";
import { findCause } from "./lookups/find-cause.ts";
import { withPatchOffer } from "./offer-patch.ts";
import { commandToRequest } from "./offer-request.ts";
import { lockedChanges } from "./plan/lock-keys.ts";
import { buildQuestion } from "./plan/question.ts";
import { privacyDetails } from "./privacy/commands.ts";
import { reasonOutside } from "./privacy/messages.ts";
import { recordedRefusal, refusal } from "./refused.ts";
import { dryRunMessage } from "./render/plan.ts";
import { receiptMessage } from "./render/receipt.ts";
import { askedBeforeMessage, duplicateMessage, sharedRepeatMessage } from "./render/repeated.ts";
import { findAuthors } from "./request/authors.ts";
import { createRequest } from "./request/create.ts";
import { currentHaltText } from "./request/on-hold.ts";
import { commandText } from "./resolve/command-text.ts";
import type { Invoked } from "./resolve/invoke-again.ts";
import { planTyped } from "./rollback-via-owner.ts";
import { findCardHold } from "./undelivered/held-card.ts";

/** `demandedBy`: the rule for which `--undo-if-worse` was added to the command. */
export async function handleChange(
  commandDeps: CommandDeps,
  resolved: ResolvedCommand,
  demandedBy?: string,
): Promise<Reply> {
  const { deps } = commandDeps;
  const { parsed, person, ports, input } = resolved;
  const locked = deps.checkChangesAllowed();
  if (locked !== null) return refusal(locked);
  // The id comes before the plan: what a plan creates may carry it.
  const reason = reasonOutside(resolved.commandContext.incident, parsed.reason);
  const commandContext = { ...resolved.commandContext, requestId: newRequestId(deps.random), reason };
  const digestKey = Buffer.from(deps.random(32)).toString("base64url");
  const { invoked, plan: planned } = await planTyped(commandDeps, resolved.invoked, { commandContext, digestKey });
  const plan = isRefusal(planned) ? planned : withTypedAs(parsed, planned);
  const sender = { userId: person.account.userId, person, input, opensForm: resolved.opensForm };
  if (isRefusal(plan) && demandedBy !== undefined)
    return recordedRefusal(commandDeps, parsed, sender, { ...plan, ...undoDemanded(demandedBy, plan.message) });
  if (isRefusal(plan)) {
    const meant = await resolved.otherReading?.(plan.code);
    if (meant) return meant;
    const isIncomplete =
      plan.code === "missing-argument" && (input.origin.surface !== "form" || input.values !== undefined);
    const form = isIncomplete
      ? await invoked.action.form?.(ports, invoked.args, { ...commandContext, reason: parsed.reason })
      : undefined;
    if (form && !isRefusal(form))
      return {
        kind: "form",
        form: { ...form, verb: invoked.action.name, text: form.text + (parsed.dryRun ? " --dry-run" : "") },
      };
    const refused = await recordedRefusal(commandDeps, parsed, sender, withPolicyCause(deps, invoked, plan));
    const { conflicts = [] } = plan;
    const hasConflicts = input.origin.surface === "form" && plan.code === "field-conflict" && conflicts.length > 0;
    return hasConflicts ? { kind: "form", form: conflictForm(parsed, conflicts) } : refused;
  }
  // A proposal can't be a dry run, so `createRequest` refuses it.
  if (!parsed.dryRun && input.proposal === undefined && findSql(plan.changes)?.endsInRollback)
    return handleChange(commandDeps, { ...resolved, parsed: { ...parsed, dryRun: true } }, demandedBy);
  if (person.agent !== undefined && settingChanges(plan.changes).length > 0)
    return recordedRefusal(commandDeps, parsed, sender, notForAgents(invoked.action.name));
  const baseQuestion = await buildQuestion(deps, invoked, plan, {
    person,
    now: commandContext.requestedAt,
    dryRun: parsed.dryRun,
    reason: parsed.reason,
  });
  const authors = await findAuthors(deps, input.document, person, plan);
  const question = await withIncidents(
    deps,
    baseQuestion,
    isRefusal(authors) ? undefined : originOfCommand(commandContext, invoked.action.name, authors),
  );
  if (isRefusal(question)) return recordedRefusal(commandDeps, parsed, sender, question);
  const policy = await policyWithFreezes(deps, question, { changes: plan.changes });
  if (isRefusal(policy)) return recordedRefusal(commandDeps, parsed, sender, policy);
  const decision = decidePolicy(policy, question);
  const undoRule = decision.kind === "deny" ? null : unmetUndoRule(policy, question, plan);
  if (undoRule !== null && (demandedBy !== undefined || !(undoIfWorseParam in invoked.action.params)))
    return recordedRefusal(
      commandDeps,
      parsed,
      sender,
      lacksUndo(undoRule, plan, noUndoOfVerb(invoked.action).message),
    );
  if (undoRule !== null) return handleChange(commandDeps, { ...resolved, invoked: withUndoFlag(invoked) }, undoRule);
  const frozen = parsed.dryRun ? findBlockingFreeze(policy, question) : null;
  if (parsed.dryRun && (decision.kind !== "deny" || mayDiff(policy, question)))
    return dryRun(commandDeps, resolved, { plan, decision, frozen });
  if (decision.kind === "deny") {
    const about = parsed.dryRun ? undefined : plan.title;
    const denial = withSqlHint(refuseDeniedCommand(commandDeps, resolved, decision, about), plan);
    const denied = { invoked, plan, commandContext, digestKey, dryRun: parsed.dryRun, reason: parsed.reason };
    return recordedRefusal(commandDeps, parsed, sender, await withPatchOffer(commandDeps, denial, denied), question);
  }
  // Anybody with the bot's token can forge a button's value, so a change that needs no approval must be typed.
  if (decision.kind === "allow" && input.origin.surface === "button") {
    const typed = commandText(invoked.action, invoked.invocation.args);
    const pressed = refuse(
      "forged-vote",
      "A button can't start a change that needs no approval.",
      `Type \`/ops ${typed}\``,
    );
    return recordedRefusal(commandDeps, parsed, sender, pressed);
  }
  if (isRefusal(authors)) return recordedRefusal(commandDeps, parsed, sender, authors);
  const request = await createRequest(deps, {
    invoked,
    plan,
    question,
    decision,
    commandContext,
    reason: parsed.reason,
    authors,
    askedIn: { channelId: input.origin.channelId, ts: input.origin.threadTs },
    digestKey,
    deliveryKey: input.origin.deliveryKey,
    proposal: input.proposal,
    isTyped: true,
    findCause: () => findCause(commandDeps, resolved, plan),
  });
  if (isRefusal(request)) return recordedRefusal(commandDeps, parsed, sender, request);
  if ("waiting" in request)
    return { kind: "nothing", ...(request.waiting === null ? {} : { waiting: request.waiting }) };
  const isPublic = input.origin.threadTs !== null || commandContext.incident !== undefined;
  if ("first" in request) {
    const { first } = request;
    const isOwn = first.requester.userId === sender.userId && first.requester.agent?.client === person.agent?.client;
    if (!isOwn && person.agent !== undefined)
      return recordedRefusal(commandDeps, parsed, sender, duplicateProposalRefusal(first));
    const card = { link: deps.linkTo(first.card), cardHold: await findCardHold(deps, first) };
    if (isPublic && person.agent === undefined) {
      const message = sharedRepeatMessage(first, { isOwn, ...card });
      return { kind: "message", message, audience: "channel", request: first.id };
    }
    const waiting = await findMissingApprovals(deps.people, first);
    const render = isOwn ? askedBeforeMessage : duplicateMessage;
    const reply = render(first, { missing: waiting.missing, ...card });
    const mayVote = card.cardHold === null && waiting.eligible.some(({ userId }) => userId === sender.userId);
    const review = buttonRow(mayVote && person.agent === undefined ? voteButtons(first) : []);
    return {
      kind: "message",
      message: { ...reply, parts: [...reply.parts, ...review] },
      audience: isPublic ? "channel" : "asker",
      request: first.id,
    };
  }
  const waiting = await findMissingApprovals(deps.people, request);
  return {
    kind: "message",
    message: receiptMessage({
      request,
      missing: waiting.missing,
      halted: runsDuringHalt(request) ? null : await currentHaltText(deps),
      isShared: isPublic && person.agent === undefined,
      cardHold: await findCardHold(deps, request),
    }),
    audience: isPublic ? "channel" : "asker",
    request: request.id,
    ...(isPublic && { announces: request.id }),
  };
}

function withUndoFlag({ args, invocation, ...invoked }: Invoked): Invoked {
  return {
    ...invoked,
    args: { ...(args as object), [undoIfWorseParam]: true },
    invocation: { ...invocation, args: { ...invocation.args, [undoIfWorseParam]: "" } },
  };
}

/** An agent can follow and withdraw only its own plans, so it gets no plan here. */
function duplicateProposalRefusal({ id, requester }: Request): Refusal {
  return refuse(
    "already-so",
    `${formatRequester(requester)} already asked for this: ${id}.`,
    "Don't propose it again. Tell your user, who can follow it in Slack.",
  );
}

/** Agents are restrained by halts, freezes and the policy, so they must not change those. */
function notForAgents(verb: string): Refusal {
  return refuse(
    "not-for-agents",
    `${verb} changes the bot's own settings, so an agent can't propose it.`,
    "A person must type it in Slack.",
  );
}

/** A dry run shows what `diff` would, so a denied person sees it only where they may run `diff`. */
function mayDiff(policy: Policy, question: Question): boolean {
  return decidePolicy(policy, asDiff(question)).kind === "allow";
}

async function dryRun(
  commandDeps: CommandDeps,
  resolved: ResolvedCommand,
  planned: { readonly plan: Plan; readonly decision: Decision; readonly frozen: Freeze | null },
): Promise<Reply> {
  const { deps } = commandDeps;
  const { plan, decision, frozen } = planned;
  const { person, commandContext, invoked } = resolved;
  const details = {
    command: commandText(invoked.action, invoked.invocation.args),
    title: plan.title,
    objects: lockedChanges(plan),
    risks: [...new Set(plan.risks.map((risk) => risk.kind))],
    decision: decision.kind,
    ...(await privacyDetails(deps, resolved.parsed, commandContext.channelId)),
  };
  const event = {
    ...plainEvent("request.dry-run", { actor: person, channel: commandContext.channelId, details }),
    digest: plan.digest,
  };
  await deps.store.transact((tx) => appendAudit(tx, event, deps.channels.audit));
  const missing = decision.kind === "approvals" ? formatInitialNeed(decision.requirement.need) : "";
  return {
    kind: "message",
    message: dryRunMessage(plan, decision, {
      missing,
      frozen,
      leftOutFlags: resolved.parsed.leftOutFlags,
      command: commandToRequest(deps, resolved, plan),
      halted: runsDuringHalt({ plan, requester: person }) ? null : await currentHaltText(deps),
    }),
    audience: commandContext.isShared ? "channel" : "asker",
  };
}
