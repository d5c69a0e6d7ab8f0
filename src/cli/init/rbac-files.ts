// Makes one RBAC manifest for each cluster.
import type { Config } from "../../core/config/config.ts";
import { exactYaml } from "../../kubernetes/yaml-text.ts";
import { rbacManifest } from "../rbac-manifest.ts";
import { alertsBinding, alertsUser } from "./alerts.ts";
import { formatSetup, rbacFileOf, setupOf } from "./cluster-setup.ts";
import type { Draft } from "./draft.ts";
import type { OutputFile } from "./files.ts";

/** A cluster that `init` did not add gets a manual step instead: the flags of its RBAC are unknown. */
export function rbacFiles(draft: Draft, config: Config): readonly OutputFile[] {
  const binding = config.accounts.some(({ user }) => user === alertsUser) ? `---\n${exactYaml(alertsBinding)}` : "";
  const view = binding === "" ? "" : ` Also bind the ClusterRole view to the user ${alertsUser} there.`;
  return config.clusters.flatMap((cluster) => {
    const { name } = cluster;
    const setup = setupOf(draft, name);
    if (setup !== null)
      return [
        { file: rbacFileOf(draft, name), text: rbacManifest(config, cluster, setup) + binding + formatSetup(setup) },
      ];
    draft.manualSteps.push(
      `Print and apply the RBAC of ${name} again, with your own flags.${view}\n  countersign rbac --cluster ${name}`,
    );
    return [];
  });
}
