// Tests that the reads which `countersign rbac` prints for a verb cover what the verb's examples read on the whole demo.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { basicReads, clusterVerbRights } from "../../src/cli/rbac/verbs.ts";
import { readConfig } from "../../src/cli/settings.ts";
import { verbs } from "../../src/commands/index.ts";
import { sendCommand } from "../support/chat.ts";
import { ana } from "../support/test-env.ts";
import { sharedWholeDemo } from "../support/whole-demo.ts";

const rules = [
  { name: "reads", when: { actions: ["read", "own"] }, allow: true },
  { name: "systems", when: { system: "*", actions: "read" }, allow: true },
  { name: "changes", when: { actions: "change" }, approvals: { count: 1, from: "payments-leads" } },
  { name: "drills", when: { verbs: "drill start" }, approvals: { count: 1, from: "payments-leads" } },
];
const testEnv = await sharedWholeDemo((config) => ({
  ...config,
  policy: { rules, onePersonMeets: "one-rule" },
  limits: { commandsPerMinute: 1000 },
}));
const apiGroup = "rbac.authorization.k8s.io";
testEnv.cluster.objects.put({
  apiVersion: `${apiGroup}/v1`,
  kind: "ClusterRoleBinding",
  metadata: { name: "everything" },
  roleRef: { apiGroup, kind: "ClusterRole", name: "cluster-admin" },
  subjects: [{ apiGroup, kind: "Group", name: "acme:platform" }],
});

/** `GROUP RESOURCE[/SUBRESOURCE]`; null for discovery. */
function resourceOf({ path }: RequestEntry): string | null {
  const [, group = "", rest] = /^\/(?:api\/v1|apis\/([^/]+)\/[^/]+)\/(.+)$/.exec(path) ?? [];
  if (rest === undefined) return null;
  const [resource, , subresource] = rest.replace(/^namespaces\/[^/]+\//, "").split("/");
  return `${group} ${resource}${subresource === undefined ? "" : `/${subresource}`}`;
}

/** These say that they may not read Secrets, unless the admin lists them. */
const withoutSecrets = ["get", "diagnose", "checks", "set env"];
/** These take a file, or have rights of their own in each scope, which test/cli/rbac.test.ts holds. */
const untried = ["apply", "diff", "grant", "extend"];
/** These list only pods, as every verb may. Without a database they are refused, and the search for a phrase lists names. */
const ofDatabases = ["db", "db slow"];

test("Guarantee (kubernetes): The rights printed for a bot without impersonation cover what each verb reads", async () => {
  const config = readConfig(testEnv.configFile);
  const [cluster] = config.clusters;
  const [rule] = config.policy.rules;
  assert.ok(cluster !== undefined && rule !== undefined);
  const lacking: string[] = [];
  let seen = 0;
  for (const { name, needs, examples } of verbs.values()) {
    if (!needs.includes("clusters") || [...untried, ...ofDatabases].includes(name)) continue;
    const policy = { ...config.policy, rules: [{ ...rule, match: { ...rule.match, verbs: [name], verbKinds: [] } }] };
    const listed =
      name === "delete" || name === "patch"
        ? [
            { group: "", resource: "services" },
            { group: "", resource: "configmaps" },
            { group: "batch", resource: "jobs" },
          ]
        : [];
    const own = clusterVerbRights({ ...config, policy }, cluster, { listed, allVerbs: true }).find(
      (one) => one.name === name,
    );
    const given = [...basicReads, ...(own?.reads ?? [])].map(({ apiGroups, resources }) => `${apiGroups} ${resources}`);
    if (withoutSecrets.includes(name)) given.push(" secrets");
    for (const example of examples) {
      testEnv.cluster.forgetRequests();
      const answer = await sendCommand(testEnv, ana, example);
      // The resolver then looks for the name among all kinds, and does without those that it may not list.
      if (/There is no .*“/.test(answer)) continue;
      const reads = testEnv.cluster.requests().filter((one) => one.method === "GET" && one.impersonated !== undefined);
      seen += reads.length;
      for (const resource of new Set(reads.flatMap((one) => resourceOf(one) ?? [])))
        if (!given.includes(resource)) lacking.push(`${example}: ${resource}`);
    }
  }
  assert.ok(seen > 300, `${seen} reads`);
  assert.deepEqual(lacking, []);
});
