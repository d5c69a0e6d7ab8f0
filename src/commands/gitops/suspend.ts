// `suspend`: turns off a GitOps app's automatic sync for a time, after which the bot turns it on again.

import { draft } from "../../changes/drafts/change.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatDuration, hourMs } from "../../core/time/duration.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { parsedFlag, withKeyword } from "../../core/verbs/params.ts";
import { isSyncing } from "../../kubernetes/gitops/app.ts";
import {
  appPatch,
  deploysNote,
  destinationLines,
  equivalentApplies,
  fieldPatch,
  formatApp,
  outOfSyncLines,
  readApp,
  readSuspensionLength,
  suspendAccessRules,
  suspendableParam,
} from "./apps/app-change.ts";
import { planSuspension, readSuspendable, suspensionLines } from "./apps/suspension.ts";

export const suspend = defineChange({
  name: "suspend",
  intent: "pause",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  // Ending the suspension reads the app, even if the requester has lost their own rights.
  access: suspendAccessRules,
  summary: "Stop an app's automatic sync for a time",
  examples: ["suspend website for 1h", "suspend argocd/application/website for 30m because of a hotfix"],
  params: {
    target: suspendableParam,
    for: withKeyword(
      "for",
      parsedFlag(
        { usage: "DURATION", summary: "how long; 1h if left out", formSummary: "1h if left out" },
        readSuspensionLength,
      ),
    ),
  },
  needs: ["clusters", "pastChanges"],
  async observe({ clusters, pastChanges }, { target }) {
    const app = await readApp(clusters, target);
    if (isRefusal(app)) return app;
    return { app, suspendable: await readSuspendable(clusters, app, await pastChanges.held()) };
  },
  decide: ({ app, suspendable }, args, { isAhead }) => {
    const afterMs = args.for ?? hourMs;
    const end = planSuspension(app, suspendable, { afterMs, isAhead: isAhead === true });
    if (isRefusal(end)) return end;
    return draft({
      title: `Suspend ${formatApp(app)} for ${formatDuration(afterMs)}`,
      changes: [appPatch(app, fieldPatch(end.field, end.during))],
      goals: [{ kind: "present", object: app.ref }],
      undo: {
        kind: "command",
        invocation: { verb: "unsuspend", args: { target: fullName(app.ref) } },
        says: "End the suspension early",
      },
      notes: [deploysNote(app)],
      highlights: [
        ...destinationLines(app),
        ...suspensionLines(app.object, end, suspendable),
        ...outOfSyncLines(app),
        ...(isSyncing(app.object) ? ["The sync that is running goes on."] : []),
      ],
      alsoDecidedAs: equivalentApplies(app),
      end,
    });
  },
});
