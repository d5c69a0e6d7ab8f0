// Defines what a verb knows about its command: who typed what, where and when.

import type { RequestId } from "../ids.ts";
import type { KubeObject, Locator, ObjectRef } from "../kube/kube.ts";
import type { Person } from "../person.ts";
import type { ChatMessage } from "../ports/incident-channels.ts";
import type { PlannedAccess } from "../records/access.ts";
import type { Declared, Edit } from "../records/edit.ts";
import type { Incident } from "../records/incident.ts";
import type { Change, Plan, Undo } from "../records/plan.ts";
import type { ApprovedStep } from "../records/planned-runbook.ts";
import type { Restores } from "../records/restored.ts";
import type { WebProof } from "../records/web.ts";
import type { Refusal } from "../refusal.ts";
import type { DatabaseScope } from "../sql/input.ts";
import type { LineFilter } from "./line-filter.ts";
import type { Target } from "./params.ts";

/** An outside system in one of the clusters that it covers. `cluster` is null if that is unknown. */
export interface SystemPlace {
  readonly kind: "system";
  readonly system: string;
  readonly cluster: string | null;
  /** The chosen server, which rules then see as `args.instance`. */
  readonly instance?: string;
  /** Limits the read to the system's data about this target, which the cluster's rules let people see. */
  readonly of?: Target;
  /** The database that is read. Rules then see it, and not `cluster`. */
  readonly database?: DatabaseScope;
}

/** Who runs a command, when and where. It is the same at planning and at execution. */
/** Plans the read's manifest as `apply --dry-run` would. Returns null unless the sender may request that apply. */
export type PlanApply = (
  objects: readonly { readonly place: Locator; readonly content: KubeObject }[],
) => Promise<Plan | Refusal | null>;

export interface CommandContext {
  readonly person: Person;
  /** When the request was made, in ms: the only time that may enter a plan. */
  readonly requestedAt: number;
  readonly channelId: string;
  /** The id of the request that the plan is or will be for. Always set when the running bot makes a plan. */
  readonly requestId?: RequestId;
  /** The requester's reason. */
  readonly reason?: string | null;
  /** The approved changes, when the plan is made again right before it runs. */
  readonly approved?: readonly Change[];
  readonly approvedUndo?: Undo;
  /** For a step of a run or schedule that has been approved. */
  readonly approvedStep?: ApprovedStep | undefined;
  /** For the first plan of an automatic undo: the changes that it undoes. */
  readonly undoes?: readonly Change[];
  /** The plan is the return of this timed edit. */
  readonly returns?: RequestId;
  /** For a return: the edits that the verb makes, in place of those that its arguments ask for. */
  readonly returning?: readonly Edit[];
  /** For a return whose values are back already: the full names of the workloads that it still restarts. */
  readonly restarting?: readonly string[];
  /** With `approved`, for a grant or an extension. */
  readonly approvedAccess?: PlannedAccess | undefined;
  /** Why a Flux sync must not fetch its source. */
  readonly withoutFetch?: string;
  /** For a caller that tries the other ways itself: only this owner is asked to plan the verb's edits. */
  readonly owner?: "cluster" | "git" | "helm";
  /** For a rollback in the cluster: also suspend the app that would revert it. */
  readonly suspendsApp?: true;
  /** The edited object as its owner has it. The verb takes these values as the present ones. */
  readonly declared?: Declared;
  /** The change is a step of a runbook or a schedule. */
  readonly isStep?: true;
  /** The revision that a typed rollback meant, where the workload's owner carries it out. */
  readonly restores?: Restores;
  /** The workload is one of several, or a selector chose it. `approved` then has only its own change, if any. */
  readonly isAmongOthers?: true;
  /** The plan only previews a later step, so the current state may not hold by then. */
  readonly isAhead?: true;
  /** With `isAhead`: plan the way that the step will take. Earlier steps will have suspended these apps by then. */
  readonly suspendedAhead?: readonly string[];
  /** The channel's incident, even after it has ended. Absent in a channel that the incident has left. */
  readonly incident?: Incident;
  /** Returns the same command for the given incident, for a menu. */
  readonly withIncident?: (id: string) => string;
  /** Everybody in the channel sees the answer. */
  readonly isShared?: boolean;
  /** The command came from a button, whose value anybody with the bot's token can forge. */
  readonly isPressed?: boolean;
  /** Set for a command from the web page. Slack may be down then. */
  readonly webProof?: WebProof["kind"] | undefined;
  /** An agent reads the answer. Programs parse its tables, so they keep their columns and are not laid out for a phone. */
  readonly isForProgram?: boolean;
  /** A pipe filters the answer. It should have all rows, each of them once, and be marked `isCut` if it does not. */
  readonly isFiltered?: boolean;
  /** The pipe's first greps. A read that applies them itself says so in its answer's `searched`. */
  readonly lineFilter?: LineFilter;
  /** For a read: what the policy says to the same command with these arguments, and about this object unless it is null. */
  readonly decideRead?: (object: ObjectRef | null, args: TypedArgs) => "allowed" | "no-rule" | "denied";
  /** For a read that somebody has sent as a command. */
  readonly planApply?: PlanApply;
  /** For a read: only a rule with `mine` allows it, so its ports list only the reader's own things. */
  readonly isOnlyMine?: true;
  /** A person typed it in Slack: it came from no button, form, agent or web page. */
  readonly isTypedInSlack?: true;
  /** The message that contains the command, or that a shortcut was used on. */
  readonly message?: ChatMessage;
  /** Set if its free text mentions somebody. Arguments have names in place of mentions. */
  readonly mentions?: Mentions;
  /** For a read that is a step of a run: what started the run. */
  readonly stepOf?: "schedule" | "runbook";
}

/** For a verb that takes a person from free text: a name does not say who is meant. */
export interface Mentions {
  /** The free text with each mention as its id, such as `@U024BE7LH`. It is not redacted. */
  readonly withIds: TypedArgs;
  /** Puts the names into a part of that text. */
  readonly named: (text: string) => string;
}

/** Parameter name → the text that was typed. */
export type TypedArgs = Readonly<Record<string, string>>;
