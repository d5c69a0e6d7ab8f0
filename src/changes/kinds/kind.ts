// Lists the questions that each kind of change answers about the lifecycle of its request.

import type { Button } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";

/** No question is optional, so a new kind does not compile until it has answered all of them. */
export interface ChangeKind {
  /** The buttons that replace the usual ones on the card, from the start on. null keeps the usual ones. */
  readonly buttons: (request: Request) => readonly Button[] | null;
  /** The label of the usual cancel button during verification. null if cancelling only stops the watch. */
  readonly cancelLabel: (request: Request) => string | null;
}
