// Handles submitted Slack forms: shows the answer in the form within three seconds, or "In progress" until then.

import type { ModalView } from "@slack/types";
import { withReplyTimeout } from "../../../core/async/reply-timeout.ts";
import { withTimeout } from "../../../core/async/timeout.ts";
import { aheadOfReads } from "../../../core/async/votes-first.ts";
import { message } from "../../../core/messages/message.ts";
import type { CommandInput, Document, Form, Origin, Reply } from "../../../core/ports/surface.ts";
import { detailOf, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { fileAuthors, readFile } from "../files.ts";
import { shorten } from "../render/controls.ts";
import { formView } from "../render/form-view.ts";
import { type FormMemo, formMemo, readFormMemo, readVoteMemo } from "../render/memo.ts";
import { withErrors } from "../render/submitted-view.ts";
import { answerView, blockIds, callbacks, refusalView } from "../render/views.ts";
import { sanitizeText } from "../sanitize.ts";
import { answer } from "./answer.ts";
import type { Ack, InboundService, SlackContext } from "./context.ts";
import { toAccount } from "./decode.ts";
import { takesVerbatimText } from "./decode-message.ts";
import { type FormInput, formInput, formValues, outdatedFields } from "./form-input.ts";
import { refreshHomeAfterVote } from "./home-tab.ts";
import type { FileRef, Incoming } from "./incoming.ts";
import { overloadRefusal, refuseOnFault } from "./reply-timeout.ts";
import { showNextPage } from "./turn-page.ts";
import { ackMs, showProgress, tryAck } from "./update-view.ts";

type Submission = Extract<Incoming, { kind: "submission" }>;

/** Only the acknowledgement can close a form, so a vote may take more of Slack's three seconds. */
const voteAckMs = 1_800;

/** The pending reply to a submission, and how to show it. */
interface Outcome {
  readonly reply: Promise<Reply>;
  readonly origin: Origin;
  /** The field under which a refusal is shown; null replaces the form with it. */
  readonly fieldOf: (refusal: Refusal) => string | null;
  /** A slow refusal brings the form back with its input. */
  readonly byParams?: true;
  /** The submitted manifest, for a follow-up form about it. */
  readonly manifest?: { readonly text: string | null; readonly file: FileRef | null };
}

/** Resolves with the acknowledgement. The submission is one task, so one that is refused for overload has not begun. */
export async function handleSubmission(
  { slack, works }: InboundService,
  incoming: Submission,
  ack: Ack,
): Promise<void> {
  const acknowledged = Promise.withResolvers<void>();
  const started = works.start("submission", () =>
    submit(slack, incoming, (response) => ack(response).finally(acknowledged.resolve))
      .finally(acknowledged.resolve)
      .then(() => refreshHomeAfterVote(slack, incoming)),
  );
  if (!started) return ack({ response_action: "update", view: refusalView(overloadRefusal) });
  return acknowledged.promise;
}

async function submit(slack: SlackContext, incoming: Submission, ack: Ack): Promise<void> {
  if (incoming.callbackId === callbacks.votePage) return showNextPage(slack, incoming, ack);
  const outcome = begin(slack, incoming);
  if (outcome === null) return ack();
  if ("errors" in outcome) return ack({ response_action: "errors", errors: outcome.errors });
  const { origin, fieldOf } = outcome;
  const reply = refuseOnFault(slack, outcome.reply);
  const sendAsMessage = (reply: Reply) => answer(slack, reply, origin, { ...incoming.trigger, triggerId: "" });
  const next = (form: Form): ModalView => nextForm(slack, form, outcome);
  slack.peopleFirst.during(reply);
  const earlyReply = await withTimeout(
    slack.clock,
    incoming.callbackId === callbacks.vote ? voteAckMs : ackMs,
    reply,
    () => null,
  );
  if (earlyReply !== null) {
    const isShown = earlyReply.kind === "form" || earlyReply.kind === "refusal" || fitsInForm(earlyReply, outcome);
    const response = isShown ? buildAck(earlyReply, fieldOf, formTitle(incoming), next) : { response_action: "clear" };
    if (!(await tryAck(slack, ack, response)) || !isShown) await sendAsMessage(earlyReply);
    return;
  }
  const finish = await showProgress(slack, incoming.viewId, ack);
  const lateReply = await withReplyTimeout(slack, reply);
  const errors = lateReply.kind === "refusal" && outcome.byParams ? fieldErrors(lateReply.refusal, fieldOf) : null;
  const isElsewhere = lateReply.kind === "message" && !fitsInForm(lateReply, outcome);
  const answerModal = isElsewhere ? null : replyView(lateReply, formTitle(incoming), next);
  const view = errors === null ? answerModal : withErrors(incoming.view, errors);
  // An answer that the form can't show is sent like any other, even if the form was closed meanwhile.
  if (view === null) await Promise.all([sendAsMessage(lateReply), finish(answerView("Taken", acceptedMessage))]);
  else if (!(await finish(view))) await sendAsMessage(lateReply);
}

/** A form can't carry the files of a read, such as a long log or a plot. */
function fitsInForm(reply: Reply, { byParams }: Outcome): boolean {
  return reply.kind === "message" && reply.audience === "asker" && !(byParams && reply.message.attachments.length > 0);
}

/** Field → text; null if the refusal replaces the form. */
function fieldErrors(refusal: Refusal, fieldOf: Outcome["fieldOf"]): Readonly<Record<string, string>> | null {
  const field = fieldOf(refusal);
  if (field === null) return null;
  const texts = detailOf(refusal, "form")?.errors ?? { [field]: `${refusal.message} ${refusal.hint}`.trim() };
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, shorten(sanitizeText(text), 1_000)]));
}

/** The view that replaces the form; null if the answer goes to the channel. */
function replyView(reply: Reply, title: string, next: (form: Form) => ModalView): ModalView | null {
  if (reply.kind === "refusal") return refusalView(reply.refusal);
  if (reply.kind === "form") return next(reply.form);
  return reply.kind === "message" && reply.audience === "asker" ? answerView(title, reply.message) : null;
}

/** The title above an answer. It is neutral for a vote, which may need another step. */
const formTitle = ({ callbackId }: Submission): string => (callbackId === callbacks.vote ? "Your vote" : "Answer");

function buildAck(
  reply: Reply,
  fieldOf: Outcome["fieldOf"],
  title: string,
  next: (form: Form) => ModalView,
): Record<string, unknown> {
  if (reply.kind === "form") return { response_action: "update", view: next(reply.form) };
  if (reply.kind === "refusal") {
    const errors = fieldErrors(reply.refusal, fieldOf);
    if (errors === null) return { response_action: "update", view: refusalView(reply.refusal) };
    return { response_action: "errors", errors };
  }
  if (reply.kind === "message" && reply.audience === "asker" && reply.closesForm !== true) {
    return { response_action: "update", view: answerView(title, reply.message) };
  }
  return { response_action: "clear" };
}

function begin(
  slack: SlackContext,
  incoming: Submission,
): Outcome | { readonly errors: Readonly<Record<string, string>> } | null {
  switch (incoming.callbackId) {
    case callbacks.vote:
      return beginVote(slack, incoming);
    case callbacks.form:
      return beginForm(slack, incoming);
    case callbacks.newRequest:
      return beginNewRequest(slack, incoming);
    default:
      return null;
  }
}

function beginVote(slack: SlackContext, incoming: Submission): Outcome {
  const memo = readVoteMemo(incoming.metadata);
  const origin = formOrigin(slack, incoming, memo);
  const fieldOf = (refusal: Refusal) =>
    refusal.code === "reason-required" || refusal.code === "reason-pattern" ? blockIds.reason : null;
  if (memo === null)
    return { reply: Promise.resolve({ kind: "refusal", refusal: forgedRefusal }), origin, fieldOf: () => null };
  const reason = incoming.values.get(blockIds.reason)?.text.trim() ?? "";
  const { request, version, choice, token } = memo;
  const vote = { origin, request, version, choice, token, reason: reason === "" ? null : reason };
  return { reply: aheadOfReads(() => slack.surface.vote(vote)), origin, fieldOf };
}

const forgedRefusal = refuse(
  "forged-vote",
  "This form was not created by the bot.",
  "Use the buttons on the request's card.",
);

function beginForm(
  slack: SlackContext,
  incoming: Submission,
): Outcome | { readonly errors: Readonly<Record<string, string>> } | null {
  const memo = readFormMemo(incoming.metadata);
  if (memo === null) return null;
  const origin = formOrigin(slack, incoming, memo);
  if (memo.byParams) return beginByParams(slack, { memo, origin }, incoming);
  const input = formInput(memo, incoming.values);
  if (input.kind === "errors") return input;
  const reply = readDocument(slack, input, incoming.userId).then((document): Reply | Promise<Reply> => {
    if (isRefusal(document)) return { kind: "refusal", refusal: document };
    const command: CommandInput = { origin, text: input.text, document };
    return slack.surface.command(command);
  });
  const field = memo.fields.find(([, kind]) => kind.endsWith("manifest"))?.[0] ?? memo.fields[0]?.[0] ?? null;
  const manifest = input.kind === "text" ? { text: input.document, file: null } : { text: null, file: input.file };
  return { reply, origin, fieldOf: () => field, manifest };
}

function beginByParams(
  slack: SlackContext,
  { memo, origin }: { readonly memo: FormMemo; readonly origin: Origin },
  incoming: Submission,
): Outcome | { readonly errors: Readonly<Record<string, string>> } {
  const values = formValues(memo, incoming.values);
  const outdated = outdatedFields(memo, values);
  if (outdated.length > 0) return { errors: Object.fromEntries(outdated.map((field) => [field, outdatedListError])) };
  const reply = slack.surface.command({ origin, text: memo.text, document: null, values });
  return { reply, origin, fieldOf: () => memo.fields[0]?.[0] ?? null, byParams: true };
}

const outdatedListError = "This list belongs to your earlier choice above. Choose again there to update it.";

/** The follow-up form that replaces the submitted one, with the same manifest. */
function nextForm(slack: SlackContext, form: Form, { origin, manifest }: Outcome): ModalView {
  const fields = form.fields.map((field) =>
    field.kind === "same-manifest" ? { ...field, initial: manifest?.text ?? "" } : field,
  );
  const file = manifest?.file ?? null;
  const place = { ...origin, ...(file === null ? {} : { file: { id: file.id, name: file.name } }) };
  return formView({ ...form, fields }, formMemo(form, place), slack.selects.now());
}

async function readDocument(
  slack: SlackContext,
  input: Exclude<FormInput, { kind: "errors" }>,
  userId: string,
): Promise<Document | null | Refusal> {
  if (input.kind === "text") return input.document === null ? null : { text: input.document, authorUserIds: [userId] };
  const read = await readFile(input.file, slack.files, input.text);
  return isRefusal(read) ? read : { text: read.text, authorUserIds: fileAuthors(userId, read) };
}

function beginNewRequest(
  slack: SlackContext,
  incoming: Submission,
): Outcome | { readonly errors: Readonly<Record<string, string>> } {
  const typed = (incoming.values.get(blockIds.command)?.text ?? "").trim();
  const text = typed.startsWith(`/${slack.command} `) ? typed.slice(slack.command.length + 2).trim() : typed;
  const channelId = incoming.values.get(blockIds.where)?.text ?? "";
  const verb = incoming.values.get(blockIds.verb)?.text ?? "";
  const origin = formOrigin(slack, incoming, { channelId, threadTs: null });
  const { forms } = slack.surface;
  if (verb !== "" && text !== "")
    return { errors: { [blockIds.command]: "There is a command here and a choice above. Leave one of them out." } };
  if (verb !== "" && forms !== undefined)
    return { reply: forms.open({ origin, text: verb, document: null }), origin, fieldOf: () => blockIds.verb };
  if (text === "") return { errors: { [blockIds.command]: "Type a command, for example: status" } };
  // Slack escapes typed commands, but not the values of forms.
  const input = { origin, text: takesVerbatimText(text) ? escapedText(text) : text, document: null };
  return { reply: slack.surface.command(input), origin, fieldOf: () => blockIds.command };
}

function formOrigin(
  slack: SlackContext,
  incoming: Submission,
  place: { readonly channelId: string; readonly threadTs: string | null } | null,
): Origin {
  return {
    account: toAccount(incoming.userId, slack.home),
    channelId: place?.channelId ?? "",
    threadTs: place?.threadTs ?? null,
    surface: "form",
    deliveryKey: incoming.deliveryKey,
  };
}

const acceptedMessage = message("Taken", [{ kind: "text", icon: "ok", text: ["Done. The answer is in the channel."] }]);
