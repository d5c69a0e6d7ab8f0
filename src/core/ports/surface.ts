// The interface that Slack and the CLI call. Dispatch implements it, and the surfaces only translate.

import type { RequestId } from "../ids.ts";
import type { Message } from "../messages/message.ts";
import type { SlackAccount } from "../person.ts";
import type { Proposing } from "../records/agent.ts";
import type { Refusal } from "../refusal.ts";
import type { ChatMessage, IncidentChannelListener } from "./incident-channels.ts";

export interface Origin {
  readonly account: SlackAccount;
  readonly channelId: string;
  /** The thread it was said in; null outside threads and for slash commands. */
  readonly threadTs: string | null;
  readonly surface: "slash" | "mention" | "thread" | "button" | "form" | "shortcut" | "agent";
  /**
   * Names this delivery, the same on every retry: `slash:TRIGGER`, `message:TEAM:CHANNEL:TS`, `view:ID:HASH:TRIGGER`, …
   * A second one of the same key does nothing and answers `{ kind: "nothing" }`.
   */
  readonly deliveryKey: string;
}

export interface CommandInput {
  readonly origin: Origin;
  /** As Slack sent it, entities and all; without the command word, mention or `!`. */
  readonly text: string;
  /** A manifest that came along: from a file, a snippet, a form, a message. */
  readonly document: Document | null;
  /** The message that a shortcut was used on, or that the command stands in. */
  readonly message?: ChatMessage;
  /** Of a change that an agent proposes. */
  readonly proposal?: Proposing;
}

export interface Document {
  readonly text: string;
  /** Everybody who may have written the message or the file in it. None of them may approve it. */
  readonly authorUserIds: readonly string[];
}

export type Reply =
  /** Shown to the asker, or to all when `audience` says so. `request`: the one that a change became, or already was. */
  | {
      readonly kind: "message";
      readonly message: Message;
      readonly audience: "asker" | "channel";
      readonly request?: RequestId;
    }
  | { readonly kind: "refusal"; readonly refusal: Refusal }
  /** The surface opens a form for the verb; its submission comes back as a command with a document. */
  | { readonly kind: "form"; readonly form: Form }
  /** Any answer goes through the outbox. `waiting` is a request that this delivery created and that waits for votes. */
  | { readonly kind: "nothing"; readonly waiting?: RequestId };

/** A form that a verb asks the person to fill in. */
export interface Form {
  readonly verb: string;
  readonly title: string;
  readonly intro: string;
  /** The label of its button, where submitting is the last step. */
  readonly submit?: string;
  readonly fields: readonly FormField[];
  /** Carried through to the submission: the words that were already typed. */
  readonly text: string;
  /** Shown above the fields in place of the intro, which stays where no form can be opened yet. */
  readonly body?: Message;
  /** Comes back with the submission as the field `token`, and with nothing else. */
  readonly token?: string;
}

export const fieldKinds = ["manifest", "same-manifest", "text", "choice"] as const;
export type FieldKind = (typeof fieldKinds)[number];

export interface FormField {
  /** It comes back as `--NAME VALUE`; where it ends with `=`, as `NAME=VALUE`. */
  readonly name: string;
  readonly label: string;
  readonly hint: string;
  /** `same-manifest`: the one that came with the form before this one; the surface keeps it. */
  readonly kind: FieldKind;
  readonly optional: boolean;
  readonly choices: readonly string[];
  readonly initial: string;
}

/** The form for casting a vote. It is rendered from the stored request, never from the card. */
export interface VoteForm {
  readonly request: RequestId;
  readonly version: number;
  readonly choice: "approve" | "deny";
  /** Bound to request, version, digest, choice and voter; one use. */
  readonly token: string;
  readonly body: Message;
  /** The card has no files. The form must show the body's attachments whole before it takes the vote. */
  readonly showsFiles?: true;
  readonly reason: "optional" | "required";
  readonly reasonHint: string;
}

export interface VoteInput {
  readonly origin: Origin;
  readonly request: RequestId;
  readonly version: number;
  readonly choice: "approve" | "deny";
  readonly token: string;
  readonly reason: string | null;
}

export interface CardOrigin {
  readonly channelId: string;
  /** The message that held the button. */
  readonly ts: string;
}

export interface Surface {
  /** Absent where there are no channels. */
  readonly incidentChannels?: IncidentChannelListener;
  /**
   * The answer of a read that comes from caches, so that it can travel in the acknowledgement; null for any other command. It
   * is usually there at once; the surface waits for it within its own bound and then answers as for `command`.
   */
  ready(input: CommandInput): Promise<Reply> | null;
  /** Never throws: faults become a refusal `internal` with the id that finds them in the log. */
  command(input: CommandInput): Promise<Reply>;
  /** Refuses when the message is not the request's own card, the version is old, or the person may not vote. */
  openVote(origin: Origin, choice: "approve" | "deny", value: string, card: CardOrigin): Promise<VoteForm | Refusal>;
  vote(input: VoteInput): Promise<Reply>;
  /** Buttons other than votes; `value` is as the bot rendered it. */
  press(origin: Origin, action: string, value: string, card: CardOrigin): Promise<Reply>;
  home(account: SlackAccount): Promise<Message | Refusal>;
  /** A post of the bot was edited or deleted by somebody else. */
  postAltered(channelId: string, ts: string, how: "edited" | "deleted", byUserId: string | null): Promise<void>;
}
