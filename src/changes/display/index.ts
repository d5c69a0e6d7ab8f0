// Shows any kind of change: on a card, as a diff, in a terminal and as JSON.

import type { PlannedChange } from "../../core/records/plan.ts";
import type { ChangeDisplay } from "../change-view.ts";
import { effectDisplay } from "./effect.ts";
import { objectDisplay } from "./object.ts";
import { runbookDisplay } from "./runbook.ts";
import { settingDisplay } from "./setting.ts";
import { commitDisplay, releaseDisplay } from "./via-owner.ts";

export function changeDisplay(change: PlannedChange): ChangeDisplay {
  switch (change.kind) {
    case "object":
      return objectDisplay(change);
    case "setting":
      return settingDisplay(change);
    case "release":
      return releaseDisplay(change);
    case "commit":
      return commitDisplay(change);
    case "effect":
      return effectDisplay(change);
    case "procedure":
      return runbookDisplay(change);
  }
}
