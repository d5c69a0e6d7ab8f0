// What verbs may ask about requests, policy and record.

import type { RequestId } from "../ids.ts";
import type { Text } from "../messages/message.ts";
import type { Person } from "../person.ts";
import type { Decision, Question, Requirement } from "../policy/policy.ts";
import type { AuditRecord } from "../records/audit.ts";
import type { Halt, HaltSetting } from "../records/halt.ts";
import type { Request } from "../records/request.ts";
import type { Refusal } from "../refusal.ts";
import type { Asking } from "../verbs/context.ts";
import type { Target } from "../verbs/params.ts";
import type { PrunedRequest } from "./pruning.ts";
import type { RequestFilter } from "./store.ts";

export interface Requests {
  get(id: RequestId): Promise<Request | null>;
  /** What is left of one whose document was pruned; null for any other. */
  pruned(id: RequestId): Promise<PrunedRequest | null>;
  list(filter: RequestFilter): Promise<readonly Request[]>;
  /** Who could still countersign it now, and what is missing; null when it needs nothing. */
  standing(request: Request): Promise<Standing | Refusal>;
  /** Takes the request back before it starts, or ends its watching. Recorded; doing it twice refuses with `request-over`. */
  cancel(id: RequestId, by: Person, reason: string | null): Promise<Request | Refusal>;
  halted(which: HaltSetting): Promise<Halt | null>;
}

export interface Standing {
  /** "1 of payments-leads; 4 people can" */
  readonly missing: string;
  readonly eligible: readonly { readonly userId: string; readonly name: string }[];
  readonly because: string;
}

/** Those whose own votes never count for a request. */
export interface Concerned {
  readonly asker: Person;
  /** The member id of whoever gains by it; null where that is the asker, or nobody. */
  readonly gains: string | null;
}

/** A command that somebody wonders about, as far as they said it. */
export interface Wondered {
  readonly verb: string;
  readonly target: Target;
  readonly args: Readonly<Record<string, string>>;
  /** Member id of who gains access by it; null where that is the asker, or nobody. */
  readonly gains: string | null;
  /** Of `breakglass`: the verb of the request that waits. */
  readonly waiting?: string;
}

export interface PolicyView {
  /** What the policy would be asked if this person typed it; refuses where it can't be known who gains access. */
  suppose(command: Wondered, person: Person, asking?: Asking): Promise<Question | Refusal>;
  /** Freezes that people have set included; refuses with `freezes-unknown` when those of a change can't be known. */
  decide(question: Question): Promise<Decision | Refusal>;
  /** The decision's tree of reasons, a line each. */
  explain(decision: Decision): readonly string[];
  /** "From 08:00 (Europe/Berlin) it would be allowed.", where only a window stands in between; null otherwise. */
  opens(question: Question): string | null;
  /**
   * Whose approval a request of this person could get now, by name and in the policy's groups only: empty where anybody's would
   * do, and where the directory is away. Those who would have to sign in first are left out.
   */
  couldCountersign(requirement: Requirement, concerned: Concerned): Promise<Standing["eligible"]>;
  /** The rules that could let this person use the verb at all, for help that lists only what one may do. */
  mayEver(verb: string, verbKind: Question["verbKind"], person: Person): boolean;
}

export interface AuditView {
  /** What people did, a sentence each; one request's whole story, where the words are its id alone. */
  search(question: AuditQuestion): Promise<AuditAnswer>;
  /** Verifies the whole log and its checkpoints; a sentence and the counts. */
  verify(): Promise<{ readonly ok: boolean; readonly says: string; readonly records: number }>;
}

export interface AuditQuestion {
  /** Names that a deed is about: all must match; event codes and request ids: any of each. Empty: everything. */
  readonly words: string;
  /** Those of the records that the asker may see. Others match no word and suggest none. Absent: all. */
  readonly shown?: (records: readonly AuditRecord[]) => Promise<readonly AuditRecord[]>;
  readonly since?: number;
  readonly until?: number;
  readonly limit: number;
}

export type AuditAnswer =
  | {
      /** A story goes from its beginning to its end; what was found begins with the newest. */
      readonly kind: "story" | "found";
      readonly rows: readonly AuditRow[];
      /** There are more than `limit`. */
      readonly isMore: boolean;
      /** Older records were not looked at: there were too many; null when all were. */
      readonly lookedBackTo: number | null;
      /** Of several requests that were named: those that no record is about. */
      readonly without?: readonly RequestId[];
    }
  | { readonly kind: "nothing"; readonly says: string; readonly hint: string };

export interface AuditRow {
  readonly at: number;
  readonly request: RequestId | null;
  readonly text: Text;
}

/** The bot's own catalogue of verbs, for help. */
export interface Catalogue {
  readonly verbs: readonly VerbEntry[];
}

export interface VerbEntry {
  /** In rules and in the audit log. */
  readonly name: string;
  /** What people type. */
  readonly word: string;
  /** The title over it and its like. */
  readonly group: string;
  /** As an action's. */
  readonly system?: string;
  /** Outside systems of which it asks whichever is configured. */
  readonly asks?: readonly string[];
  readonly kind: "read" | "change" | "own";
  readonly summary: string;
  readonly usage: string;
  readonly flags: readonly { readonly name: string; readonly usage: string; readonly summary: string }[];
  readonly examples: readonly string[];
}
