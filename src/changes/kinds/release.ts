// The lifecycle of a change to a Helm release.

import type { ChangeKind } from "./kind.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const releaseKind: ChangeKind = {
  buttons: () => null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: false,
  endAfterRestore: unconfirmedOrUnknown,
};
