// The types of decoded Slack payloads. Anything else is `ignored`, with a reason.
import type { Json } from "../../../core/json/json.ts";
import type { ChatMessage } from "../../../core/ports/incident-channels.ts";
import type { CardOrigin, CutBlock, Layout, Origin } from "../../../core/ports/surface.ts";

export interface FileRef {
  readonly id: string;
  readonly name: string;
  readonly url: string;
  readonly size: number;
  /** Who uploaded it, which need not be who shares it; "" where Slack does not say. */
  readonly authorUserId: string;
}

/** The message that a shortcut was used on, or that contained a command. */
export interface SourceMessage {
  /** It has text beside its file or its code blocks. */
  readonly hasOtherText: boolean;
  readonly authorUserId: string;
  /** The text as typed, from Slack's rich text where possible, without entities and code fences. */
  readonly text: string;
  readonly files: readonly FileRef[];
  readonly cutBlock?: CutBlock | undefined;
}

export interface Trigger {
  readonly triggerId: string;
  /** "" where Slack gives none. */
  readonly responseUrl: string;
  /** The conversation has the name of a group direct message. Its id does not distinguish it from a channel. */
  readonly isGroupNamed?: true;
  /** It came from a direct message between people, where only the sender may be answered. */
  readonly isMoved?: true;
}

export type Incoming =
  | {
      readonly kind: "command";
      readonly origin: Origin;
      readonly command: string;
      readonly text: string;
      readonly trigger: Trigger;
    }
  | {
      readonly kind: "message";
      readonly origin: Origin;
      readonly text: string;
      readonly message: ChatMessage;
      /** A manifest between fences in the message itself. */
      readonly fenced: string | null;
      readonly layout?: Omit<Layout, "hasBlockAndFile">;
      readonly cutBlock?: CutBlock | undefined;
      readonly files: readonly FileRef[];
    }
  | {
      readonly kind: "apply-message";
      readonly origin: Origin;
      readonly source: SourceMessage;
      readonly trigger: Trigger;
    }
  /** A message shortcut that runs the command `text`. */
  | {
      readonly kind: "about-message";
      readonly origin: Origin;
      readonly text: string;
      readonly message: ChatMessage;
      readonly trigger: Trigger;
    }
  | { readonly kind: "new-request"; readonly origin: Origin; readonly trigger: Trigger }
  | {
      readonly kind: "button";
      readonly origin: Origin;
      readonly action: string;
      readonly value: string;
      readonly card: CardOrigin;
      /** Set for a button in a modal. */
      readonly view?: { readonly id: string; readonly hash: string; readonly metadata: string };
      readonly trigger: Trigger;
    }
  | {
      readonly kind: "submission";
      readonly userId: string;
      readonly viewId: string;
      readonly deliveryKey: string;
      readonly callbackId: string;
      readonly metadata: string;
      readonly values: Values;
      /** The view as Slack has it, with the person's input. */
      readonly view: Json;
      readonly trigger: Trigger;
    }
  /** A person chose a value that other fields of the form depend on. */
  | {
      readonly kind: "form-change";
      readonly userId: string;
      readonly view: { readonly id: string; readonly hash: string };
      readonly deliveryKey: string;
      readonly metadata: string;
      readonly values: Values;
    }
  /** A person opened an external select, or typed in it. */
  | {
      readonly kind: "suggestion";
      readonly userId: string;
      readonly metadata: string;
      readonly field: string;
      readonly query: string;
    }
  | { readonly kind: "home"; readonly userId: string; readonly deliveryKey: string }
  | {
      readonly kind: "altered";
      readonly channelId: string;
      readonly ts: string;
      readonly how: "edited" | "deleted";
      /** Who altered the post. For the bot this is its user id, whichever of its ids Slack sent. */
      readonly byUserId: string | null;
      /** In seconds, by Slack's clock. 0 if Slack sent no time. */
      readonly at: number;
      readonly text: string;
      readonly deliveryKey: string;
    }
  /** A user of another organisation. They get a refusal if Slack allows an answer. */
  | { readonly kind: "foreign"; readonly userId: string; readonly trigger: Trigger }
  | { readonly kind: "ignored"; readonly because: string };

/** A form's fields by block id: text, or the files that were added. */
export type Values = ReadonlyMap<string, { readonly text: string; readonly files: readonly FileRef[] }>;
