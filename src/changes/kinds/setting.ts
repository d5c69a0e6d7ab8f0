// The lifecycle of a change to the bot's own settings.

import type { SettingChange } from "../../core/records/plan.ts";
import type { ChangeKind } from "./kind.ts";
import { lineDrift } from "./line-drift.ts";
import { unconfirmedOrUnknown } from "./restored-ends.ts";

export const settingKind: ChangeKind<SettingChange> = {
  alsoLocks: () => [],
  buttons: () => null,
  cancelLabel: () => null,
  onCancel: () => ({ does: "end-watch" }),
  canBeSuperseded: true,
  mayReopenAfterRestore: true,
  endAfterRestore: unconfirmedOrUnknown,
  maySendAgain: () => false,
  recoversDuringHalt: () => false,
  goalAwaitsPerson: () => false,
  goalIfUnwatched: () => "unconfirmed",
  isRepeatable: () => false,
  comparedContent: (change) => JSON.stringify(change),
  isReachedBy: () => false,
  drift: lineDrift,
  driftCauses: () => [],
};
