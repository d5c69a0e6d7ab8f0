// `suspend`: turns off a GitOps app's automatic sync for a time, after which the bot turns it on again.

import { draft } from "../../changes/drafts/change.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatDuration, hourMs } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flagOf, withKeyword } from "../../core/verbs/params.ts";
import { isSyncing } from "../../kubernetes/gitops/app.ts";
import {
  appAccessRules,
  appParam,
  appPatch,
  asApply,
  deploysNote,
  endNote,
  fieldPatch,
  formatApp,
  readApp,
  readLength,
  suspendFor,
} from "./apps/app-change.ts";

export const suspend = defineChange({
  name: "suspend",
  intent: "pause",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  // Ending the suspension reads the app, even if the requester has lost their own rights.
  access: appAccessRules("get", "patch"),
  summary: "Stop an app's automatic sync for a time",
  examples: ["suspend website for 1h", "suspend argocd/application/website for 30m because of a hotfix"],
  params: {
    target: appParam,
    for: withKeyword("for", flagOf({ usage: "DURATION", summary: "how long; 1h if left out" }, readLength)),
  },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readApp(clusters, args.target),
  decide: (app, args) => {
    const end = suspendFor(app, args.for ?? hourMs);
    if (isRefusal(end)) return end;
    return draft({
      title: `Suspend ${formatApp(app)} for ${formatDuration(end.afterMs)}`,
      changes: [appPatch(app, fieldPatch(end.field, end.during))],
      goals: [{ kind: "present", object: app.ref }],
      undo: {
        kind: "command",
        invocation: { verb: "unsuspend", args: { target: fullName(app.ref) } },
        says: "End the suspension early",
      },
      notes: [deploysNote(app), endNote(end), ...(isSyncing(app.object) ? ["The sync that is running goes on."] : [])],
      alsoDecidedAs: asApply(app),
      end,
    });
  },
});
