// The lifecycle of a change to the bot's own settings.

import type { ChangeKind } from "./kind.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const settingKind: ChangeKind = {
  buttons: () => null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: true,
  endAfterRestore: unconfirmedOrUnknown,
};
