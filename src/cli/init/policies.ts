// Writes the three starting policies, the rules of each tool, and the cases that show what they decide.
import { at, type Json, type JsonObject, listAt, numberAt, textAt } from "../../core/json/json.ts";
import type { Draft } from "./draft.ts";
import type { Questions } from "./questions.ts";
import type { Tool } from "./tools.ts";
import { addWatchedSystems, addWatches } from "./watches.ts";

export const rulesPath = ["policy", "rules"];
export const allGroups = ["engineers", "approvers"];
const editVerbs = ["set env", "set resources", "set config", "autoscale", "expand"];
const basicVerbs = ["restart", "rollback", "scale", "set image", ...editVerbs, "pause", "resume", "run"];
const helmReads = ["helm list", "helm status", "helm history"];

/** The number of approvals in production; null allows no change. */
export type Approvals = 1 | 2 | null;

export async function askPolicy(questions: Questions): Promise<Approvals> {
  const policy = await questions.select({ flag: "policy", message: "Which policy do you start with?" }, [
    { value: "one-approval", label: "One approval in production", hint: "most changes in staging need none" },
    { value: "two-approvals", label: "Two approvals in production", hint: "most changes in staging need none" },
    { value: "read-only", label: "Read only", hint: "status, diagnosis and logs; the bot gets no right to write" },
  ]);
  return ({ "one-approval": 1, "two-approvals": 2, "read-only": null } as const)[policy];
}

export function addBaseRules(draft: Draft, approvals: Approvals): void {
  const { config, cases } = draft;
  const from = "approvers";
  config.add(rulesPath, { name: "reads", when: { actions: ["read", "own"], groups: allGroups }, allow: true });
  config.add(rulesPath, {
    name: "policy-changes",
    when: { verbs: "policy apply", groups: allGroups },
    approvals: { count: approvals ?? 1, from },
  });
  if (approvals !== null) {
    config.add(rulesPath, {
      name: "halt-and-freeze",
      when: { verbs: ["halt", "freeze"], groups: allGroups },
      allow: true,
    });
    config.add(rulesPath, {
      name: "unhalt-and-unfreeze",
      when: { verbs: ["unhalt", "unfreeze"], groups: allGroups },
      approvals: { count: 1, from },
    });
  }
  addWatches(draft, allGroups);
  cases.add(["cases"], {
    name: "nobody changes the policy alone",
    given: { who: { groups: "approvers" }, verb: "policy apply" },
    expect: { approvals: { need: `${approvals ?? 1} of approvers` } },
  });
}

/** The starting policy of an existing configuration; undefined if its rules differ from those that `init` wrote. */
export function detectStartingPolicy({ config }: Draft): Approvals | undefined {
  const found = config.find(rulesPath, "policy-changes");
  if (found === null || allGroups.some((group) => config.find(["groups"], group) === null)) return undefined;
  if (config.find(rulesPath, "halt-and-freeze") === null) return null;
  // A rule that was renamed or removed must not come back.
  const lacksRule = (cluster: Json): boolean => config.find(rulesPath, textAt(cluster, "environment")) === null;
  if (listAt(config.json, "clusters").some(lacksRule)) return undefined;
  const count = numberAt(config.json, 0, ...(config.find(rulesPath, "production") ?? found), "approvals", "count");
  return count === 1 || count === 2 ? count : undefined;
}

interface NewCluster {
  readonly name: string;
  readonly environment: "production" | "staging";
  readonly tools: readonly Tool[];
}

/** Call it after the cluster was added. No rule that exists is widened. */
export function addClusterRules(draft: Draft, cluster: NewCluster, approvals: Approvals): void {
  const { config } = draft;
  const { name, environment, tools } = cluster;
  const hasTool = (toolName: Tool["name"]): boolean => tools.some((tool) => tool.name === toolName);
  const effect =
    environment === "staging" ? { allow: true } : { approvals: { count: approvals ?? 1, from: "approvers" } };
  const [environmentScope, clusterScope] = [
    { environments: environment, groups: allGroups },
    { clusters: name, groups: allGroups },
  ];
  // Rules name their verbs, and a tool's rules name its cluster: the bot's rights in each cluster follow from that.
  const verbs = [...new Set(tools.flatMap((tool) => tool.verbs))];
  if (approvals !== null) {
    config.addNamed(rulesPath, { name: environment, when: { ...environmentScope, verbs: basicVerbs }, ...effect });
    if (verbs.length > 0)
      config.addNamed(rulesPath, { name: `${name}-tools`, when: { ...clusterScope, verbs }, ...effect });
    if (verbs.includes("apply")) {
      const when = { clusters: name, verbs: "apply", if: 'typed == "apply"' };
      const comment = "apply is allowed only as a part of sync and suspend";
      config.addNamed(rulesPath, { name: `${name}-manifests`, when, deny: "Manifests come from Git." }, comment);
      addEditsRule(draft, cluster);
    }
    const silences = { system: "alertmanager", actions: "change", ...environmentScope };
    if (hasTool("alertmanager"))
      config.addNamed(rulesPath, { name: `${environment}-silences`, when: silences, ...effect });
  }
  if (hasTool("helm"))
    config.addNamed(rulesPath, { name: `${name}-helm`, when: { ...clusterScope, verbs: helmReads }, allow: true });
  const coveredSystems = listAt(config.json, ...rulesPath).flatMap((rule) =>
    at(rule, "when", "actions") === "read" && at(rule, "when", "subjects") === undefined
      ? (at(rule, "when", "system") ?? [])
      : [],
  );
  const system = tools
    .filter((tool) => tool.urls !== undefined && !coveredSystems.includes(tool.name))
    .map((tool) => tool.name);
  if (system.length > 0)
    config.addNamed(rulesPath, {
      name: `${name}-systems`,
      when: { system, actions: "read", groups: allGroups },
      allow: true,
    });
  addWatchedSystems(draft, name);
  if (at(config.json, "identity") !== undefined) requireSignedInApprovers(draft);
  addCases(draft, cluster, approvals);
}

/** The denial of manifests also holds for the verbs that set keys. They are exempt if the environment's rule has them. */
function addEditsRule(draft: Draft, { name, environment }: NewCluster): void {
  const verbs = allowedEditVerbs(draft, environment);
  if (verbs.length === 0) return;
  const when = { clusters: name, groups: allGroups, verbs };
  const rule = { name: `${name}-edits`, when, allow: true, replaces: `${name}-manifests` };
  draft.config.addNamed(rulesPath, rule, `these are no manifests; the rule ${environment} still holds for them`);
}

/** A rule that an earlier version wrote has none of them. */
function allowedEditVerbs({ config }: Draft, environment: string): readonly string[] {
  const allowed = listAt(config.json, ...(config.find(rulesPath, environment) ?? []), "when", "verbs");
  return editVerbs.filter((verb) => allowed.includes(verb));
}

/** Requires approvers to sign in. Otherwise, whoever can edit the Slack user group could still approve. */
export function requireSignedInApprovers({ config }: Draft): void {
  for (const [index, rule] of listAt(config.json, ...rulesPath).entries())
    if (at(rule, "approvals", "from") === "approvers" && at(rule, "approvals", "assurance") === undefined)
      config.set([...rulesPath, index, "approvals", "assurance"], "linked");
}

function addCases({ cases }: Draft, { name, environment }: NewCluster, approvals: Approvals): void {
  const who = { groups: "engineers" };
  const read = { verb: "status", places: [`${name}:shop/`] };
  const places = [`${name}:shop/deployment.apps/checkout`];
  const refused = { deny: "no-rule" };
  const [rollback, expect]: [string, JsonObject | string] =
    approvals === null
      ? ["is refused", refused]
      : environment === "staging"
        ? ["runs at once", "allow"]
        : ["needs approval", { approvals: { need: `${approvals} of approvers` } }];
  for (const testCase of [
    { name: `engineers read in ${name}`, given: { who, ...read }, expect: "allow" },
    { name: `others read nothing in ${name}`, given: read, expect: refused },
    { name: `a rollback in ${name} ${rollback}`, given: { who, verb: "rollback", places }, expect },
    { name: `nobody deletes in ${name}`, given: { who, verb: "delete", places }, expect: refused },
  ])
    cases.addNamed(["cases"], testCase);
}
