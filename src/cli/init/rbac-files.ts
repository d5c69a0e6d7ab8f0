// Makes one RBAC manifest for each cluster.
import type { Config } from "../../core/config/config.ts";
import { alertsUserName } from "../../core/kube/installation.ts";
import { rbacManifest } from "../rbac/manifest.ts";
import { formatSavedRbac, readSavedRbac } from "../rbac/saved.ts";
import { clusterRbacFile, clusterSetup } from "./cluster-setup.ts";
import type { Draft } from "./draft.ts";
import type { OutputFile } from "./files.ts";

/** A cluster that `init` did not add gets a manual step instead: the flags of its RBAC are unknown. */
export function rbacFiles(draft: Draft, config: Config): readonly OutputFile[] {
  const alertsUser = alertsUserName(config.installation);
  const hasAlerts = config.accounts.some(({ user }) => user === alertsUser);
  const viewRoleHint = hasAlerts ? ` Also bind the ClusterRole view to the user ${alertsUser} there.` : "";
  return config.clusters.flatMap((cluster) => {
    const { name } = cluster;
    const [file, setup] = [clusterRbacFile(draft, name), clusterSetup(draft, name)];
    const added = draft.addedKinds.get(name);
    if (setup !== null) {
      const { bot, constrained } = setup;
      const saved = draft.config.isNew ? {} : readSavedRbac(file).options;
      const kinds = added && { kinds: [...new Set([...(saved.kinds ?? []), ...added])] };
      const options = { ...saved, ...kinds, bot, constrained, isOfInit: true };
      return [{ file, text: rbacManifest(config, cluster, options) + formatSavedRbac(options, setup) }];
    }
    draft.manualSteps.push(
      `Write the RBAC of ${name} again, with your own flags, and install it as its first lines say.${viewRoleHint}\n  countersign rbac --cluster ${name} --write${added ? ` --kinds ${added.join()}` : ""}`,
    );
    return [];
  });
}
