// `unsuspend`: turns a GitOps app's automatic sync on again.
// That deploys its source, so it is a change like any other.

import { draft } from "../../changes/drafts/change.ts";
import { fullName } from "../../core/kube/kube.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { appTitle, isSuspended, suspension } from "../../kubernetes/gitops/app.ts";
import {
  appAccessRules,
  appParam,
  appPatch,
  asApply,
  boundToSource,
  deploysNote,
  fieldPatch,
  formatApp,
  readApp,
} from "./apps/app-change.ts";

export const unsuspend = defineChange({
  name: "unsuspend",
  intent: "resume",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: appAccessRules("get", "patch"),
  summary: "Let a suspended app sync by itself again",
  examples: ["unsuspend website"],
  params: { target: appParam },
  needs: ["clusters"],
  observe: ({ clusters }, args) => readApp(clusters, args.target),
  decide: (app, _args, { isAhead }) => {
    const name = fullName(app.ref);
    if (!isSuspended(app.object) && isAhead !== true)
      return refuse("already-so", `${appTitle(app.object)} is not suspended.`, `Its state: \`/ops apps ${name}\``);
    return draft({
      title: `End the suspension of ${formatApp(app)}`,
      changes: [boundToSource(appPatch(app, fieldPatch(suspension(app.object).field, null)), app, "automatic sync")],
      goals: [{ kind: "present", object: app.ref }],
      undo: { kind: "command", invocation: { verb: "suspend", args: { target: name } }, says: "Suspend it for 1h" },
      notes: [deploysNote(app), "It deploys what its source holds now, and may revert manual changes."],
      alsoDecidedAs: asApply(app),
    });
  },
});
