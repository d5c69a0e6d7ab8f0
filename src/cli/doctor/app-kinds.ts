// Checks the admission policy that limits the bot, and says which kinds of an ordinary app `init` could open.

import { allowingRules } from "../../approvals/policy/may-ever.ts";
import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { listAt } from "../../core/json/json.ts";
import { admissionPolicyName } from "../../core/kube/installation.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatList } from "../../core/text/format-list.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { admissionApiVersion } from "../../kubernetes/enforcement.ts";
import { hasAdmissionPolicies } from "../../kubernetes/server-version.ts";
import { appKinds } from "../init/kind-rules.ts";
import { type Check, type Finding, ok, warn } from "./finding.ts";

export const checkAppKinds: Check = async ({ clusters, config }) => {
  const findings = clusters.map((inspected) => {
    const cluster = config.clusters.find(({ name }) => name === inspected.name);
    return inspected.trouble !== null || cluster === undefined ? [] : checkCluster(config, cluster, inspected);
  });
  return (await Promise.all(findings)).flat();
};

async function checkCluster(config: Config, cluster: ClusterConfig, inspected: InspectedCluster): Promise<Finding[]> {
  const rules = allowingRules(config.policy, { name: "apply", kind: "change" }, cluster);
  const named = rules.flatMap(({ match }) => match.kinds);
  // Rules for all kinds leave the choice to RBAC, or serve only a sync.
  if (named.length === 0) return [];

  const canHavePolicy = hasAdmissionPolicies(inspected.version);
  const closed = appKinds
    .filter(({ kind }) => !matchesAnyWildcard(named, kind) && (kind !== "secret" || canHavePolicy))
    .map(({ resource }) => resource);
  const clustersFlag = config.clusters.length > 1 ? ` --clusters ${cluster.name}` : "";
  const command = `countersign init --add kind ${closed.join(" ")}${clustersFlag}`;
  const ofKinds = ok(`kinds in ${cluster.name}`, `Many apps also have ${formatList(closed)}. To open them: ${command}`);
  return [
    ...(closed.length === 0 ? [] : [ofKinds]),
    ...(canHavePolicy ? [await checkPolicy(config, inspected, matchesAnyWildcard(named, "secret"))] : []),
  ];
}

async function checkPolicy(config: Config, inspected: InspectedCluster, opensSecrets: boolean): Promise<Finding> {
  const topic = `admission policy in ${inspected.name}`;
  const name = admissionPolicyName(config.installation);
  const binding = await inspected.read(`/apis/${admissionApiVersion}/validatingadmissionpolicybindings/${name}`);
  if (!isRefusal(binding) && listAt(binding, "spec", "validationActions").includes("Deny"))
    return ok(topic, `${name} limits the bot's account and its approved groups.`);

  const saw = "The bot finds none that limits it, so a thief of its token could start a privileged pod.";
  const fix = `To add it: countersign rbac --cluster ${inspected.name} --write --admission-policy`;
  return opensSecrets ? warn(topic, `${saw} The rules allow Secrets, which need it.`, fix) : ok(topic, `${saw} ${fix}`);
}
