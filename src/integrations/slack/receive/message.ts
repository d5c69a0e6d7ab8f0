// Handles commands in Slack messages and message shortcuts, with manifests from code blocks, snippets and files.

import { withReplyTimeout } from "../../../core/async/reply-timeout.ts";
import { withTimeout } from "../../../core/async/timeout.ts";
import type { RequestId } from "../../../core/ids.ts";
import type { CommandInput, Document, Origin, Reply } from "../../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import { failureText, toFailure } from "../failure.ts";
import { fileAuthors, readFile } from "../files.ts";
import { answer } from "./answer.ts";
import type { SlackContext } from "./context.ts";
import { parseDeliveryKey } from "./decode.ts";
import { isCommandText } from "./decode-message.ts";
import type { FileRef, Incoming } from "./incoming.ts";
import { askWithTimeout } from "./reply-timeout.ts";

type Message = Extract<Incoming, { kind: "message" }>;

const noTrigger = { triggerId: "", responseUrl: "" } as const;

export async function handleMessage(slack: SlackContext, incoming: Message): Promise<void> {
  const { origin, files, message, cutBlock } = incoming;
  const { deliveryKey, editedTs } = parseDeliveryKey(origin.deliveryKey);
  const late = origin.late ?? findLateness(slack, incoming, editedTs);
  const { text, fenced } = extractCommand(incoming);
  const read = await readDocument(slack, { text: fenced, files, authorUserId: origin.account.userId }, text);
  if (isRefusal(read)) return answer(slack, { kind: "refusal", refusal: read }, origin, noTrigger);
  // A code block that only repeats the file leaves nothing out.
  const hasBlockAndFile =
    fenced !== null && files.length > 0 && fenced.trim() !== read?.text.replaceAll("\r\n", "\n").trim();
  const layout = { between: [], after: "", ...incoming.layout, hasBlockAndFile };
  const document = read && { ...read, layout };
  const ask = () =>
    slack.surface.command({
      origin: { ...origin, deliveryKey, ...(late && { late }) },
      text,
      document,
      message,
      cutBlock,
    });
  const reply = await withThreadStatus(slack, origin, askWithTimeout(slack, { origin, trigger: noTrigger }, ask));
  // The command ran under the original message's key, so what it did before the edit is not repeated.
  const wasHandled = editedTs !== null && reply.kind === "nothing" && reply.isAnnounced !== true;
  await answer(
    slack,
    wasHandled ? { kind: "refusal", refusal: alreadyHandled(reply.waiting) } : reply,
    origin,
    noTrigger,
  );
}

/** Slack repeats an event at once, after a minute, and after five more: docs.slack.dev/apis/events-api#retries */
const lateAfterMs = 45_000;

function findLateness(slack: SlackContext, { message }: Message, editedTs: string | null): Origin["late"] {
  const sentAt = Math.floor(Number(editedTs ?? message.ts) * 1_000);
  const ageMs = nowInSlack(slack) - sentAt;
  return ageMs > lateAfterMs ? { sentAt, ageMs, messageId: `${message.channelId}:${message.ts}` } : undefined;
}

/** A message has Slack's time. A clock that differs from Slack's must not change its age. */
function nowInSlack({ clock, machineClock, time }: SlackContext): number {
  const aheadMs = time.aheadMs();
  return aheadMs === 0 ? Math.min(clock.now(), machineClock.now()) : machineClock.now() - aheadMs;
}

function alreadyHandled(waiting: RequestId | undefined): Refusal {
  const hint = "Send a new message instead of editing this one.";
  if (waiting === undefined)
    return refuse("already-so", "This message was already handled as it was before your edit.", hint);
  return refuse(
    "already-so",
    `Before your edit, this message requested ${waiting}, which is waiting for approval unchanged.`,
    `${hint} To cancel the first request: \`/ops cancel ${waiting}\``,
  );
}

/** If the message is only a code block that holds a command, this returns that command. */
function extractCommand({ text, fenced }: Pick<Message, "text" | "fenced">): Pick<Message, "text" | "fenced"> {
  if (text !== "" || fenced === null) return { text, fenced };
  const line = fenced.trim().replaceAll(/\s*\\\r?\n\s*/g, " ");
  return isCommandText(line) ? { text: escapedText(line), fenced: null } : { text, fenced };
}

/** Handles "Apply this manifest". The authors of the message and of its file both count as authors of the manifest. */
export async function handleApplyMessage(
  slack: SlackContext,
  incoming: Extract<Incoming, { kind: "apply-message" }>,
): Promise<void> {
  const { origin, source, trigger } = incoming;
  const found = await readDocument(slack, { ...source, text: source.text.trim() === "" ? null : source.text }, "apply");
  const document = found ?? emptyMessageRefusal;
  if (isRefusal(document)) return answer(slack, { kind: "refusal", refusal: document }, origin, trigger);
  const input: CommandInput = { origin, text: "apply", document, cutBlock: source.cutBlock };
  const reply = await withReplyTimeout(slack, slack.surface.command(input));
  await answer(slack, source.hasOtherText ? withOtherTextNote(reply, source.files) : reply, origin, trigger);
}

/** The message may be somebody else's, which the person can't correct. */
function withOtherTextNote(reply: Reply, files: readonly FileRef[]): Reply {
  if (reply.kind !== "message") return reply;
  const text = [`The bot read only the message's ${files.length > 0 ? "file" : "code"}, and none of its other text.`];
  return { ...reply, message: { ...reply.message, parts: [...reply.message.parts, { kind: "small", text }] } };
}

export async function handleAboutMessage(
  slack: SlackContext,
  incoming: Extract<Incoming, { kind: "about-message" }>,
): Promise<void> {
  const { origin, text, message, trigger } = incoming;
  await answer(
    slack,
    await withReplyTimeout(slack, slack.surface.command({ origin, text, document: null, message })),
    origin,
    trigger,
  );
}

const emptyMessageRefusal = refuse(
  "empty-manifest",
  "The message has no text and no file.",
  "Use the shortcut on a message with a YAML file, a snippet or a code block.",
);

/** Reads the manifest of a message. A file takes precedence over text, and several files are refused. */
async function readDocument(
  slack: SlackContext,
  source: { readonly text: string | null; readonly files: readonly FileRef[]; readonly authorUserId: string },
  command: string,
): Promise<Document | null | Refusal> {
  const { text, files, authorUserId } = source;
  const [file, ...others] = files;
  if (file === undefined) return text === null ? null : { text, authorUserIds: [authorUserId] };
  if (others.length > 0) {
    return refuse(
      "unreadable-file",
      `The message has ${files.length} files.`,
      "Put all documents into one file, separated by ---, or send one file per message.",
    );
  }
  const read = await readFile(file, slack.files, command);
  return isRefusal(read) ? read : { text: read.text, authorUserIds: fileAuthors(authorUserId, read) };
}

/** An answer that comes within this time shows no status, which saves a call. */
const statusDelayMs = 700;

/**
 * Shows "is working…" in a thread of the bot's direct messages, as the agent view has them, while an answer takes time.
 * The status is a courtesy: an app without the agent view may be refused, and the answer never waits for it.
 */
async function withThreadStatus<T>(slack: SlackContext, origin: Origin, work: Promise<T>): Promise<T> {
  const { channelId, threadTs } = origin;
  if (threadTs === null || !channelId.startsWith("D")) return work;
  const early = await withTimeout(slack.clock, statusDelayMs, Promise.all([work]), () => null);
  if (early !== null) return early[0];
  const setStatus = (status: string) =>
    slack.clients.urgent.call("assistant.threads.setStatus", { channel_id: channelId, thread_ts: threadTs, status });
  // Slack clears it when the bot posts a message, but an answer may be ephemeral.
  void setStatus("is working…")
    .then(() => Promise.allSettled([work]))
    .then(() => setStatus(""))
    .catch((error: unknown) => slack.log.debug("no status in a thread", { why: failureText(toFailure(error)) }));
  return work;
}
