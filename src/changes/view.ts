// One interface to every kind of change, for the policy, the digest and the executor. `display/` shows them.

import type { PlannedChange } from "../core/records/plan.ts";
import type { ChangeView } from "./change-view.ts";
import { commitView } from "./commit.ts";
import { effectView } from "./effect.ts";
import { objectView } from "./object.ts";
import { releaseView } from "./release.ts";
import { runbookChangeView } from "./runbook.ts";
import { settingView } from "./setting.ts";

export function changeView(change: PlannedChange): ChangeView {
  switch (change.kind) {
    case "object":
      return objectView(change);
    case "setting":
      return settingView(change);
    case "release":
      return releaseView(change);
    case "commit":
      return commitView(change);
    case "effect":
      return effectView(change);
    case "procedure":
      return runbookChangeView(change);
  }
}
