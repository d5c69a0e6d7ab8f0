// Defines what a verb knows about its command: who typed what, where and when.
import type { RequestId } from "../ids.ts";
import type { Person } from "../person.ts";
import type { ChatMessage } from "../ports/rooms.ts";
import type { Incident } from "../records/incident.ts";
import type { Change } from "../records/plan.ts";
import type { Target } from "./params.ts";

/** An outside system in one of the clusters that it is about; null where that is not known. */
export interface SystemPlace {
  readonly kind: "system";
  readonly system: string;
  readonly cluster: string | null;
  /** Only what it has kept of this, which rules about the cluster let people see. */
  readonly of?: Target;
}

/** Who asks, when and where: the same at planning and at execution. */
export interface Asking {
  readonly person: Person;
  /** When the request was made, in ms: the only time that may enter a plan. */
  readonly requestedAt: number;
  readonly channelId: string;
  /** Of the request that the plan is made for, or will be; always there when a plan is made by the running bot. */
  readonly requestId?: RequestId;
  /** The asker's own words why. */
  readonly reason?: string | null;
  /** When a plan is made again right before it is carried out: what was approved. */
  readonly approved?: readonly Change[];
  /** With it, of an extension: the whole length that was approved. */
  readonly approvedLengthMs?: number | undefined;
  /** The plan only shows what a later step would do: what is so today may not be so then. */
  readonly isAhead?: true;
  /** Of the channel, also once it has ended. Absent in a channel that it has moved out of. */
  readonly incident?: Incident;
  /** The same command about a named incident, for a menu. */
  readonly withIncident?: (id: string) => string;
  /** Everybody in the channel sees the answer. */
  readonly isShared?: boolean;
  /** It came by a button, whose value anybody with the bot's token can write. */
  readonly isPressed?: boolean;
  /** The message that it stands in, or that a shortcut was used on. */
  readonly message?: ChatMessage;
  /** Of a read that is a step of a run: what started the run. */
  readonly stepOf?: "schedule" | "runbook";
}

/** Parameter → text. */
export type Typed = Readonly<Record<string, string>>;
