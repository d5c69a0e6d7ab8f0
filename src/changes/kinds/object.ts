// The lifecycle of a change to a Kubernetes object.

import { stopCanaryButton } from "./buttons.ts";
import type { ChangeKind } from "./kind.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const objectKind: ChangeKind = {
  buttons: ({ id, state, plan }) =>
    state === "verifying" && plan.end?.canary !== undefined ? [stopCanaryButton(id)] : null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: true,
  endAfterRestore: unconfirmedOrUnknown,
};
