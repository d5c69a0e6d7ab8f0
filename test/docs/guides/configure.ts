// Gives the demo the policy that `countersign init` writes by default, and what a guide adds to it.
import { parse, parseDocument } from "yaml";
import { addViewRole } from "../../../src/cli/init/access.ts";
import { addDatabaseRules } from "../../../src/cli/init/database-rules.ts";
import { type Draft, YamlFile } from "../../../src/cli/init/draft.ts";
import {
  type Job,
  type JobScope,
  jobRules,
  privilegesRule,
  protectionRule,
  wideGrantsRule,
} from "../../../src/cli/init/job-rules.ts";
import { addKindRules, appKinds } from "../../../src/cli/init/kind-rules.ts";
import { addBaseRules, addClusterRules, rulesPath } from "../../../src/cli/init/policies.ts";
import type { Tool } from "../../../src/cli/init/tools.ts";
import { at, type Json, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import type { Guide } from "./read.ts";

const cluster = "production";
const scope: JobScope = { cluster, count: 1, isRelaxed: false, isOpenToAll: false, manifestsRule: null };
const monitoring = (["prometheus", "alertmanager"] as const).map(
  (name): Tool => ({ name, title: name, hint: "", verbs: [], urls: [] }),
);

/** Dev is in neither group. */
const groups = `groups:
  - { name: engineers, members: [U0ANA0001, U0EVE0001] }
  - { name: approvers, members: [U0BEN0001, U0CHLOE01, U0FINN001] }`;

export function configure(demoConfig: string, guide: Guide): string {
  const withoutBreakGlass = parseDocument(demoConfig);
  withoutBreakGlass.delete("breakglass");
  const config = new YamlFile("countersign.yaml", withoutBreakGlass.toString({ lineWidth: 0 }), true);
  const written = runInit(guide.additions);
  for (const section of ["policy", "access"]) config.set([section], mapAt(written, section), true);
  for (const section of ["podCommands", "namedQueries"]) config.set([section], []);
  return [groups, ...guide.settings].reduce(withSettings, config.text);
}

/** Adds a YAML block as a reader would: an entry whose name exists already gets the block's keys. */
export function withSettings(configText: string, block: string): string {
  const config = new YamlFile("countersign.yaml", configText, true);
  const merge = (path: readonly (string | number)[], value: Json): void => {
    const isNamedList = textAt(value, 0, "name") !== "";
    const keys = Object.entries(mapAt(value));
    if (at(config.json, ...path) === undefined || (!isNamedList && keys.length === 0)) config.set(path, value);
    else if (!isNamedList) for (const [key, inner] of keys) merge([...path, key], inner ?? null);
    else
      for (const entry of listAt(value))
        merge(config.find(path, textAt(entry, "name")) ?? [...path, listAt(config.json, ...path).length], entry);
  };
  merge([], parse(block));
  return config.text;
}

function runInit(additions: readonly string[]): Json {
  const draft = newDraft();
  addBaseRules(draft, 1);
  addClusterRules(draft, { name: cluster, environment: "production", tools: monitoring }, 1);
  const jobs: Job[] = ["apply", "delete", "grant"];
  if (additions.includes("exec")) jobs.push("exec");
  const protections = [protectionRule(scope, ["kube-system", "countersign", "countersign-*"]), wideGrantsRule(scope)];
  for (const rule of [...protections, privilegesRule(scope), ...jobs.flatMap((job) => jobRules(job, scope))])
    draft.config.addNamed(rulesPath, rule);
  for (const kind of appKinds) addKindRules(draft, scope, kind, null);
  addViewRole(draft, cluster);
  if (additions.includes("database"))
    addDatabaseRules(draft, { name: "orders", environment: "production", logins: ["monitor", "read", "write"] });
  return draft.config.json;
}

function newDraft(): Draft {
  return {
    config: new YamlFile("countersign.yaml", groups, true),
    cases: new YamlFile("countersign.test.yaml", "cases: []", true),
    values: null,
    podKubeconfig: null,
    secrets: new Map(),
    otherFiles: new Map(),
    addedClusters: new Map(),
    rbacAdditions: new Map(),
    knownClusters: new Map(),
    buildsImage: false,
    isRotation: false,
    addsSignIn: false,
    addsDatabase: false,
    addsAccess: false,
    manualSteps: [],
  };
}
