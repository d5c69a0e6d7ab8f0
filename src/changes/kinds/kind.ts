// Lists the questions that each kind of change answers about the lifecycle of its request.

import type { Json } from "../../core/json/json.ts";
import type { Locator } from "../../core/kube/kube.ts";
import type { Button } from "../../core/messages/message.ts";
import type { Plan, PlannedChange } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";

/**
 * No question is optional, so a new kind does not compile until it has answered all of them.
 * Ask `kindOfChange` the questions that take a change, and `kindOfPlan` those that take a request or a plan.
 */
export interface ChangeKind<C extends PlannedChange = PlannedChange> {
  /** The objects that the change writes indirectly. They are locked together with its own target. */
  alsoLocks(change: C): readonly Locator[];

  /** The buttons that replace the usual ones on the card, from the start on. null keeps the usual ones. */
  readonly buttons: (request: Request) => readonly Button[] | null;
  /** The label of the usual cancel button during verification. null if cancelling only stops the watch. */
  readonly cancelLabel: (request: Request) => string | null;
  /** What cancelling does once the request has started. Only `stop` and `roll-back` can interrupt a write. */
  readonly onCancel: (request: Request) => Cancellation;
  /** Whether a later request for the same object, such as a rollback, may end the wait for this one's result. */
  readonly canBeSuperseded: boolean;
  /** Whether a waiting request may be approved again after a restore. That is safe only if a second run finds the first. */
  readonly mayReopenAfterRestore: boolean;
  /** How a request ends that was open in a restored backup, and is not reopened. `why` follows "because". */
  readonly endAfterRestore: (request: Request, why: string) => RestoredEnd;

  /**
   * Whether a call without an answer may be sent again, although nothing keeps it from still arriving. It is asked only
   * after the bot has waited for that call, and found no trace of it.
   */
  maySendAgain(change: C, request: Request, now: number): boolean;
  /** Whether its recovery only asks what was done, and so goes on during a halt. */
  readonly recoversDuringHalt: (request: Request) => boolean;
  /** Whether its goal first waits for a person. The time limit of its verification starts only after that. */
  readonly goalAwaitsPerson: (request: Request) => boolean;
  /** What is known of its goal if nobody may watch it. `unchanged`: nothing can have come of it. */
  readonly goalIfUnwatched: (request: Request) => "unchanged" | "unconfirmed" | "unknown";

  /** Whether making the change twice differs from making it once, whatever values it writes. */
  isRepeatable(change: C): boolean;
  /** What is equal in two requests for the same change. null if no other request may take this one's place. */
  comparedContent(change: C): Json | null;
  /** Whether `done` has left the state that `wanted` asks for, although it made another change. */
  readonly isReachedBy: (wanted: Plan, done: Plan) => boolean;

  /** The drift of one change: tells the voters how it differs now that it was planned again. */
  drift(before: C, after: C): readonly string[];
  /** What has changed around the plan, such as its branch or its plugin. The voters read it before the drift. */
  readonly driftCauses: (before: Plan, after: Plan) => readonly string[];
}

export type Cancellation =
  /** Nothing has changed, so the request ends as cancelled. */
  | { readonly does: "withdraw" }
  /** What was written stays, and its result is no longer watched. */
  | { readonly does: "end-watch" }
  /** The same, but the change has suspended an app for a pull request, which is now closed. */
  | { readonly does: "close-pull-request" }
  /** The work goes on without the bot, so its outcome is unknown. */
  | { readonly does: "leave-running"; readonly message: string; readonly stopsJob: boolean }
  /** The runner is asked to stop. The request stays open until the runner has found out what was done. */
  | { readonly does: "stop"; readonly message: string }
  /** The transaction is rolled back, unless its COMMIT may have been sent. */
  | { readonly does: "roll-back"; readonly message: string };

export interface RestoredEnd {
  readonly state: "failed" | "unconfirmed" | "unknown";
  readonly message: string;
}
