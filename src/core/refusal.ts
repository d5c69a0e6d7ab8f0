// Defines `Refusal`, the value for an expected "no" to a person. Faults are thrown instead.

import { channel } from "node:diagnostics_channel";
import type { Edits } from "./records/edit.ts";
import type { RefusalCode } from "./refusal-codes.ts";

/**
 * `message` says what is wrong, and names the value. `hint` says what to type or do next, and lists the valid choices.
 * Both are plain text, and renderers escape untrusted words in them. Write a command in backticks with `/ops ` before
 * it. The surface replaces that with the real slash command (`command-text.ts`).
 */
export interface Refusal {
  readonly kind: "refusal";
  readonly code: RefusalCode;
  readonly message: string;
  readonly hint: string;
  readonly cause?: RefusalCause;
  /** The same command may work later. */
  readonly isRetryable?: boolean | undefined;
  /**
   * The typed argument, or the part of it, that is refused. It only picks what to correct in a command or a form.
   * It may be secret, so it is never shown, logged or stored.
   */
  readonly wrongValue?: string | undefined;
  /** What may have been meant by `wrongValue`. */
  readonly guesses?: readonly string[];
  /** Stands for that value in a corrected command, if it is only a part of an argument. The default is NAME. */
  readonly placeholder?: string | undefined;
  /** For `cluster-forbids`: RBAC lacks a right, and the hint does not say how to print it. Only the server names `group`. */
  readonly missingRight?: { readonly resource?: string; readonly group?: string } | undefined;
  /** The first document of a manifest that it is about: "Document 2 (line 14)". */
  readonly document?: string;
  /** Its hint already says so. */
  readonly saysToSignInAgain?: true;
  /** It is about a step of a runbook, whose text the person can't retype. */
  readonly isOfStep?: true;
  /** The status with which a cluster answered, if that is 401, 429 or a fault of its own. */
  readonly httpStatus?: number;
  /** A server asked for this pause. */
  readonly retryAfterMs?: number;
  /** For a manifest that can't be read: the line of the mistake, counted from 1. */
  readonly line?: number;
  /** With `line`: the path of the value that is wrong. Absent if a key is. */
  readonly valuePath?: readonly (string | number)[];
  /** For `too-many-words`: those words, and the hint without the offer to take them as the reason. */
  readonly offeredReason?: { readonly words: string; readonly usage: string };
  /** The typed line with a caret under the mistake, for a fixed-width font. */
  readonly excerpt?: string;
  /** Only somebody else, such as the bot's admin, can fix it. Signing in does not help. */
  readonly byOthers?: true;
  /** For `not-a-member`: the account is deactivated or does not exist, so no message reaches it. */
  readonly isDeactivated?: true;
  /** For `not-a-member`: the account is an app's, not a person's. */
  readonly isBot?: true;
  /** Choices that would be right, e.g. the targets that match: a surface may show them as a menu. */
  readonly choices?: readonly Choice[];
  /** Only the commit is refused. The change may still be made in another way. */
  readonly isOfCommit?: true;
  /** It comes from the cluster that holds the object's app. The object's own cluster may be fine. */
  readonly isOfHub?: true;
  /** The cluster needs no change, but the object's owner may still lack these edits. Only the planner sees them. */
  readonly edits?: Edits;
  /** Nothing is wrong: the text was not exact, and `choices` are the commands that it may stand for, if any. */
  readonly isOffer?: true;
  /** Ways to fix the typed command, for code that lacks its text: parameter → new value, or null to leave it out. */
  readonly instead?: readonly Readonly<Record<string, string | null>>[];
  readonly wrongFlag?: WrongFlag;
  /** For a submitted form: field → the error to show under it. */
  readonly atFields?: Readonly<Record<string, string>>;
  /** For `field-conflict`: each field, and the manager that owns it. */
  readonly conflicts?: readonly FieldConflict[];
  /** For `cluster-rejects`: what is wrong with which field. The message says it too. */
  readonly faults?: readonly FieldFault[];
}

/** Tells refusals of one code apart, so that no caller reads their sentences. Unlike codes, causes are not published. */
export type RefusalCause =
  /** A caller may ask again for fewer items. */
  | "answer-too-large"
  | "credential-in-value"
  | "misspelt-plugin-verb"
  | "empty-argument"
  | "groups-expired"
  | "kustomize-failed"
  | "login-lacks-right"
  | "manual-freeze"
  | "no-answer"
  | "no-answer-from-token-endpoint"
  | "no-credential"
  | "no-similar-verb"
  /** A name may be mistyped, although the code is not one of syntax. */
  | "no-such-name"
  | "no-time-field"
  | "not-key-value"
  /** Its message says that the person who asks is not signed in. */
  | "not-signed-in"
  /** The system's credential is one of the bot's own secrets. */
  | "own-secret"
  | "redirect"
  /** Something answers at the address, but not as the system does. */
  | "wrong-api";

export const withCause = (cause: RefusalCause, refusal: Refusal): Refusal => ({ ...refusal, cause });

/** The facts from which advice is added to a hint. Spread them into a refusal that repeats the hint of this one. */
export function adviceFactsOf({
  isRetryable,
  missingRight,
  byOthers,
}: Refusal): Pick<Refusal, "isRetryable" | "missingRight" | "byOthers"> {
  return { ...(isRetryable && { isRetryable }), ...(missingRight && { missingRight }), ...(byOthers && { byOthers }) };
}

export interface WrongFlag {
  readonly verb: string;
  readonly typed: string;
  /** "" if it should be left out. null if no correction is known. */
  readonly meant: string | null;
}

/** `says` completes "spec.replicas …". */
export interface FieldFault {
  readonly field: string;
  readonly says: string;
  /** `says` quotes no value for these. */
  readonly kind?: "immutable" | "required";
}

export interface FieldConflict {
  /** As the API server writes it, e.g. `.spec.replicas`. */
  readonly field: string;
  /** e.g. `"kubectl" using apps/v1`. */
  readonly owner: string;
  /** The full name of the object. */
  readonly object?: string;
  /** The field's current and wanted values, as text. Absent if they may be secret. */
  readonly values?: { readonly there: string; readonly wanted: string };
}

export interface Choice {
  readonly label: string;
  /** The whole command that this choice stands for, without the prefix. */
  readonly command: string;
}

export function refuse(code: RefusalCode, message: string, hint: string, choices?: readonly Choice[]): Refusal {
  const refusal: Refusal = { kind: "refusal", code, message, hint, ...(choices === undefined ? {} : { choices }) };
  if (refusalChannel.hasSubscribers) refusalChannel.publish(refusal);
  return refusal;
}

export function withWrongValue(wrongValue: string | undefined, refusal: Refusal): Refusal {
  return { ...refusal, wrongValue };
}

/** Refuses a typed value as a `bad-argument`. A parameter's `read` needs this only to name a part of its text. */
export function refuseValue(value: string | undefined, message: string, hint: string): Refusal {
  return withWrongValue(value, refuse("bad-argument", message, hint));
}

/** Attaches fixes to a refusal. Dispatch ends the hint with the corrected command, once for each fix. */
export function withFixes(fixes: NonNullable<Refusal["instead"]>, refusal: Refusal): Refusal {
  return { ...refusal, instead: fixes };
}

/** Tests subscribe to this to check the text of every refusal that they reach. */
const refusalChannel = channel("countersign:refusal");

export function isRefusal(value: unknown): value is Refusal {
  return typeof value === "object" && value !== null && (value as { kind?: unknown }).kind === "refusal";
}
