// What a check found: a cause, what shows it, and the way out.
import type { Named } from "./named.ts";

export interface Evidence {
  /** A whole sentence. */
  readonly says: string;
  /** How much it speaks for the cause: 100 proves it, under 50 it is a hint. */
  readonly weight: number;
  /** The finding's own sentence says it already. */
  readonly isSaid?: true;
}

export type Next =
  /** A command of the bot, `VERB OBJECT FLAGS`, typed by a button; a change goes through its usual approvals. */
  | {
      readonly kind: "run";
      readonly label: string;
      readonly verb: string;
      readonly on: Named;
      /** Typed in place of the object, for a verb of an outside system. */
      readonly words?: string;
      readonly flags?: string;
    }
  /** What a person changes by hand: the sentence, and what to paste where there is something. */
  | { readonly kind: "edit"; readonly says: string; readonly paste?: string };

export interface Finding {
  /** The slug of its cause. */
  readonly cause: string;
  /** What is to be mended. */
  readonly object: Named;
  /** In ms; null where nothing tells. */
  readonly since: number | null;
  /** One sentence for a phone, without a full stop. */
  readonly says: string;
  readonly evidence: readonly Evidence[];
  /** What shows the damage directly, such as the pods that can't start. What depends on these is harmed too. */
  readonly harmed: readonly Named[];
  readonly next: readonly Next[];
}

export const weightOf = ({ evidence }: Pick<Finding, "evidence">): number =>
  Math.min(
    100,
    evidence.reduce((sum, { weight }) => sum + weight, 0),
  );
