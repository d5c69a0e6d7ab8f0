// Checks that the clusters and the rules agree on commands in pods, since each alone opens nothing.

import { allowingRules } from "../../approvals/policy/may-ever.ts";
import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { execTraits, execVerb } from "../../core/policy/pod-commands.ts";
import type { Policy, Rule } from "../../core/policy/policy.ts";
import { type Finding, ok, warn } from "./finding.ts";

const { risk } = execTraits.runsText;
const page = "docs/use/exec.md#rules-for-commands-in-pods";

const permitsFree = ({ match }: Rule): boolean => [...match.risks, ...(match.newRisks ?? [])].includes(risk);
const mayPermit = ({ effect, onlyRestricts }: Rule): boolean => effect.kind !== "deny" && onlyRestricts !== true;

export async function checkPodCommands({ config }: { readonly config: Config }): Promise<readonly Finding[]> {
  const { policy, clusters } = config;
  const usedRules = clusters.flatMap((cluster) =>
    execRules(policy, cluster).filter((rule) => cluster.podCommands?.free === true || !permitsFree(rule)),
  );
  const unused = policy.rules.filter(
    (rule) => mayPermit(rule) && rule.match.verbs.includes(execVerb) && !usedRules.includes(rule),
  );
  return [
    ...clusters.flatMap((cluster) => clusterFindings(policy, cluster)),
    ...unused.map((rule) =>
      warn(
        `rule ${rule.name}`,
        `It names ${execVerb}, but none of its clusters is open for ${permitsFree(rule) ? "free commands" : "it"}, or a rule denies it there.`,
        `Set clusters[].podCommands${permitsFree(rule) ? ".free" : ""}, or take ${execVerb} out of the rule: ${page}`,
      ),
    ),
  ];
}

const execRules = (policy: Policy, cluster: ClusterConfig): readonly Rule[] =>
  allowingRules(policy, { name: execVerb, kind: "change" }, cluster);

function clusterFindings(policy: Policy, cluster: ClusterConfig): readonly Finding[] {
  const { name, podCommands, impersonation } = cluster;
  if (podCommands === undefined) return [];
  const topic = `commands in ${name}`;
  const rules = execRules(policy, cluster);
  const addRule = (when: string) =>
    `Add a rule with “${when}” (${page}), then apply: countersign rbac --cluster ${name}`;
  if (rules.length === 0)
    return [warn(topic, `podCommands is set, but no rule permits ${execVerb} there.`, addRule(`verbs: ${execVerb}`))];
  if (podCommands.free && !rules.some(permitsFree)) {
    const saw = "podCommands.free is set, but no rule permits free commands there.";
    return [warn(topic, saw, addRule(`verbs: ${execVerb}, risks: ${risk}`))];
  }
  const opened = `${podCommands.free ? "Named and free" : "Only named"} commands can run`;
  if (impersonation !== undefined) return [ok(topic, `${opened}, as the person who asks.`)];
  const saw = `${opened}, as the bot: its token alone can run any command in these pods.`;
  return [warn(topic, saw, "Add “impersonation” to the cluster: docs/operate/kubernetes-rbac.md")];
}
