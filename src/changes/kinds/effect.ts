// The lifecycle of a change in an outside system.

import type { ChangeKind } from "./kind.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const effectKind: ChangeKind = {
  buttons: () => null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore: unconfirmedOrUnknown,
};
