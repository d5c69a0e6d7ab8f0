// Warns if one person can write in kube-system or the namespaces of the bot or a tool, and so get around every approval.

import { knownRequesters } from "../../approvals/simulate/who-could-act.ts";
import { botNamespaceName } from "../../core/kube/installation.ts";
import { formatList } from "../../core/text/format-list.ts";
import { configuredToolNamespaces } from "../tool-namespaces.ts";
import { readMembers } from "./dead-ends.ts";
import { type Check, warn } from "./finding.ts";
import { findOpenRules, triedVerbs } from "./runs-at-once.ts";

export const checkProtectedNamespaces: Check = async (context) => {
  const { config, botNamespaces } = context;
  const people = knownRequesters(config, (await readMembers(context)) ?? new Map());
  return config.clusters.flatMap((cluster) => {
    const own = botNamespaces?.get(cluster.name) ?? botNamespaceName(config.installation);
    const ofTools = configuredToolNamespaces(config.file, cluster.name);
    const open = ["kube-system", own, config.access.namespace, ...ofTools].flatMap((namespace) =>
      triedVerbs.flatMap((verb) =>
        findOpenRules(config, people, { cluster, namespace, verb, risks: [] }).map((rule) => ({
          namespace,
          verb,
          rule,
        })),
      ),
    );
    if (open.length === 0) return [];
    const list = (key: keyof (typeof open)[number]) => formatList([...new Set(open.map((one) => one[key]))], 20);
    return warn(
      `protected namespaces in ${cluster.name}`,
      `One person can use ${list("verb")} in ${list("namespace")} without an approval (allowed by ${list("rule")}).`,
      "Whoever writes there can stop or take over the bot, a tool or the cluster. Deny it, or ask for approvals. To get a rule for that: countersign init --add jobs --jobs none",
    );
  });
};
