// `helm uninstall`: deletes the objects of a release, and its history.

import { helmUninstallVerb } from "../../core/records/helm.ts";
import type { Draft } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { onOff } from "../../core/verbs/params.ts";
import { checkNotOwnedByFlux, checkNotPending, mayFinishByUninstall } from "../../features/helm/model/obstacles.ts";
import { helmAccess } from "../../features/helm/model/plan.ts";
import { findRelease, releaseParams } from "../../features/helm/model/release.ts";
import { planUninstall } from "../../features/helm/model/uninstall.ts";

export const helmUninstall = defineChange({
  name: helmUninstallVerb,
  intent: "delete",
  alsoDecidedAs: ["delete"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: helmAccess,
  summary: "Delete a Helm release with its objects",
  examples: ["helm uninstall blog -n web", "helm uninstall blog -n web --keep-history"],
  params: {
    ...releaseParams,
    keepHistory: onOff("keep its revisions, so that a rollback can bring it back"),
    noHooks: onOff("run none of the chart's delete hooks"),
  },
  needs: ["clusters", "manifests"],
  observe: async (ports, args): Promise<Draft | Refusal> => {
    const found = await findRelease(ports, args);
    if (isRefusal(found)) return found;
    const pending = mayFinishByUninstall(found.newest) ? null : checkNotPending(found);
    const current = pending ?? (await found.helm.content(found.newest));
    if (isRefusal(current)) return current;

    const obstacle = checkNotOwnedByFlux(found, current) ?? found.helm.checkProgram();
    return obstacle ?? planUninstall({ ...found, current }, args);
  },
  decide: (planned) => planned,
});
