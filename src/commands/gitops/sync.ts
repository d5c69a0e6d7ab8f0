// `sync`: asks Argo CD or Flux to deploy now, and watches that sync until it ends.

import { appKinds } from "../../core/kube/gitops-app.ts";
import { fullName } from "../../core/kube/kube.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { flag, onOff, parsedFlag, withKeyword } from "../../core/verbs/params.ts";
import { isArgo } from "../../kubernetes/gitops/app.ts";
import { requireCluster } from "../../kubernetes/live/live.ts";
import { readWindows } from "../../kubernetes/live/sync-windows.ts";
import { appAccessRules, appParam, readApp, readSuspensionLength } from "./apps/app-change.ts";
import { checkSyncedSince, withBadRevisionRisk } from "./apps/argo-revisions.ts";
import { argoDraft, typicalSync } from "./apps/argo-sync.ts";
import { checkTerminable, terminationDraft } from "./apps/argo-terminate.ts";
import { sourceAccessRules } from "./apps/flux-fetch.ts";
import { fluxDraft, readFetch } from "./apps/flux-sync.ts";
import { readSuspendable } from "./apps/suspension.ts";

export const sync = defineChange({
  name: "sync",
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [
    ...appAccessRules("get", "list", "watch", "patch"),
    ...sourceAccessRules,
    { group: appKinds.argo.group, resource: "appprojects", verbs: ["get"] },
  ],
  summary: "Sync an Argo CD or Flux app now",
  examples: ["sync website", "sync website --to 4f2a9c1"],
  params: {
    target: appParam,
    to: flag({
      usage: "REVISION",
      summary: "Argo CD: a commit or a chart version; with several sources one for each, with commas",
    }),
    terminate: onOff("Argo CD: end the sync that is running instead"),
    for: withKeyword(
      "for",
      parsedFlag(
        { usage: "DURATION", summary: "Argo CD: also suspend the automatic sync for so long" },
        readSuspensionLength,
      ),
    ),
    noFetch: onOff("Flux: apply the revision that it has last fetched"),
  },
  typicalPlan: typicalSync,
  needs: ["clusters", "clock", "pastChanges"],
  async observe({ clusters, clock, pastChanges }, { target, noFetch, to, for: length }, commandContext) {
    const [app, cluster] = [await readApp(clusters, target), requireCluster(clusters, target.cluster)];
    if (isRefusal(app)) return app;
    if (isRefusal(cluster)) return cluster;
    // Use the current time, because the plan is made again right before the write.
    const when = { now: clock.now(), how: "readToWrite" } as const;
    const windows = isArgo(app.object) ? await readWindows(cluster, app, when) : null;
    const fetch = await readFetch(clusters, app, { ...commandContext, noFetch });
    if (isRefusal(fetch)) return fetch;
    const maySuspend = windows !== null && (to ?? length) !== undefined;
    const suspendable = maySuspend ? await readSuspendable(clusters, app, await pastChanges.held()) : null;
    const past = await pastChanges.list(fullName(app.ref));
    return { app: { ...app, suspendable, past }, windows, fetch, environment: cluster.info.environment };
  },
  decide: ({ app, windows, fetch, environment }, args, commandContext) => {
    if (args.terminate) return checkTerminable(app, args) ?? terminationDraft(app, environment, commandContext);
    if (windows !== null)
      return (
        checkSyncedSince(app, args.to, commandContext) ??
        withBadRevisionRisk(argoDraft({ ...app, windows }, args, commandContext), app, args.to)
      );
    const hasRevisionOrEnd = args.to !== undefined || args.for !== undefined;
    return fluxDraft(app, fetch, { ...commandContext, hasRevisionOrEnd });
  },
});
