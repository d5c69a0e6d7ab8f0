// The lifecycle of a runbook's run or schedule. Each of its steps is a request of its own.

import type { RunbookChange } from "../../core/records/planned-runbook.ts";
import type { ChangeKind } from "./kind.ts";
import { lineDrift } from "./line-drift.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const runbookKind: ChangeKind<RunbookChange> = {
  alsoLocks: () => [],
  buttons: ({ id, state }) =>
    state === "verifying" ? [{ action: "run-command", label: "Progress", value: `runs ${id}` }] : null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore: unconfirmedOrUnknown,
  maySendAgain: () => false,
  recoversDuringHalt: () => false,
  goalAwaitsPerson: () => false,
  goalIfUnwatched: () => "unconfirmed",
  isRepeatable: () => true,
  comparedContent: (change) => JSON.stringify(change),
  isReachedBy: () => false,
  drift: lineDrift,
  driftCauses: () => [],
};
