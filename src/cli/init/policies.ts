// Writes the three starting policies, the rules of each tool, and the cases that show what they decide.
import { at, type JsonObject, listAt, numberAt } from "../../core/json/json.ts";
import type { Draft } from "./draft.ts";
import type { Questions } from "./questions.ts";
import type { Tool } from "./tools.ts";

const rules = ["policy", "rules"];
const everybody = ["engineers", "approvers"];
const basicVerbs = ["restart", "rollback", "scale", "set image", "pause", "resume", "run"];
const helmReads = ["helm list", "helm status", "helm history"];

/** Approvals in production; null allows no change. */
export type Approvals = 1 | 2 | null;

export async function askPolicy(questions: Questions): Promise<Approvals> {
  const policy = await questions.select({ flag: "policy", message: "Which policy do you start with?" }, [
    { value: "one-approval", label: "One approval in production", hint: "staging needs none" },
    { value: "two-approvals", label: "Two approvals in production", hint: "staging needs none" },
    { value: "read-only", label: "Read only", hint: "status, diagnosis and logs; the bot gets no right to write" },
  ]);
  return ({ "one-approval": 1, "two-approvals": 2, "read-only": null } as const)[policy];
}

export function addBaseRules({ config, cases }: Draft, approvals: Approvals): void {
  const from = "approvers";
  config.add(rules, { name: "reads", when: { actions: ["read", "own"], groups: everybody }, allow: true });
  config.add(rules, {
    name: "policy-changes",
    when: { verbs: "policy apply", groups: everybody },
    approvals: { count: approvals ?? 1, from },
  });
  if (approvals !== null) {
    config.add(rules, { name: "stop", when: { verbs: ["halt", "freeze"], groups: everybody }, allow: true });
    config.add(rules, {
      name: "go-on",
      when: { verbs: ["unhalt", "unfreeze"], groups: everybody },
      approvals: { count: 1, from },
    });
  }
  cases.add(["cases"], {
    name: "nobody changes the policy alone",
    given: { who: { groups: "approvers" }, verb: "policy apply" },
    expect: { approvals: { need: `${approvals ?? 1} of approvers` } },
  });
}

/** The starting policy of an existing configuration; undefined if `init` did not write its rules. */
export function startingPolicyOf({ config }: Draft): Approvals | undefined {
  const found = config.find(rules, "policy-changes");
  if (found === null || everybody.some((group) => config.find(["groups"], group) === null)) return undefined;
  if (config.find(rules, "stop") === null) return null;
  const count = numberAt(config.json, 0, ...(config.find(rules, "production") ?? found), "approvals", "count");
  return count === 1 || count === 2 ? count : undefined;
}

interface NewCluster {
  readonly name: string;
  readonly environment: "production" | "staging";
  readonly tools: readonly Tool[];
}

/** Rules name their verbs, so that the bot's rights in the cluster can follow from them. */
export function addClusterRules(draft: Draft, cluster: NewCluster, approvals: Approvals): void {
  const { config } = draft;
  const { name, environment, tools } = cluster;
  const effect =
    environment === "staging" ? { allow: true } : { approvals: { count: approvals ?? 1, from: "approvers" } };
  if (approvals !== null) {
    const when = { environments: environment, groups: everybody };
    config.addNamed(rules, { name: environment, when: { ...when, verbs: basicVerbs }, ...effect });
    addNames(
      draft,
      environment,
      "verbs",
      tools.flatMap(({ verbs }) => verbs),
    );
    if (tools.some(({ verbs }) => verbs.includes("apply")))
      config.addNamed(
        rules,
        { name: "no-manifests", when: { verbs: "apply", if: 'typed == "apply"' }, deny: "Manifests come from Git." },
        "apply is allowed only as a part of sync and suspend",
      );
    if (tools.some((tool) => tool.name === "alertmanager"))
      config.addNamed(rules, {
        name: `${environment}-silences`,
        when: { system: "alertmanager", actions: "change", ...when },
        ...effect,
      });
  }
  // The bot gets its right on Secrets only for verbs that a rule names.
  if (tools.some((tool) => tool.name === "helm")) {
    config.addNamed(rules, {
      name: "helm",
      when: { verbs: helmReads, clusters: [name], groups: everybody },
      allow: true,
    });
    addNames(draft, "helm", "clusters", [name]);
  }
  const systems = tools.filter(({ urls }) => urls !== undefined).map((tool) => tool.name);
  if (systems.length > 0) {
    config.addNamed(rules, {
      name: "systems",
      when: { system: systems, actions: "read", groups: everybody },
      allow: true,
    });
    addNames(draft, "systems", "system", systems);
  }
  if (at(config.json, "identity") !== undefined) requireSignedInApprovers(draft);
  addCases(draft, cluster, approvals);
}

/** Otherwise whoever can edit the Slack user group could still approve. */
export function requireSignedInApprovers({ config }: Draft): void {
  for (const [index, rule] of listAt(config.json, ...rules).entries())
    if (at(rule, "approvals", "from") === "approvers" && at(rule, "approvals", "assurance") === undefined)
      config.set([...rules, index, "approvals", "assurance"], "linked");
}

/** Extends a list in a rule's `when`. A rule without that list matches everything already. */
function addNames({ config }: Draft, rule: string, key: string, names: readonly string[]): void {
  const path = [...(config.find(rules, rule) ?? []), "when", key];
  if (at(config.json, ...path) !== undefined) for (const name of names) config.addOnce(path, name);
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
  for (const one of [
    { name: `engineers read in ${name}`, given: { who, ...read }, expect: "allow" },
    { name: `others read nothing in ${name}`, given: read, expect: refused },
    { name: `a rollback in ${name} ${rollback}`, given: { who, verb: "rollback", places }, expect },
    { name: `nobody deletes in ${name}`, given: { who, verb: "delete", places }, expect: refused },
  ])
    cases.addNamed(["cases"], one);
}
