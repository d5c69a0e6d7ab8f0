// Sets up apply, delete, grant and exec in a cluster: names the rights that each gives the bot, and writes its rules.

import { isDeepStrictEqual } from "node:util";
import { at, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { distinctBy } from "../../core/lists.ts";
import { formatList } from "../../core/text/format-list.ts";
import { UsageError } from "../args.ts";
import { addViewRole } from "./access.ts";
import { protectedNamespacesOf, toolNamespaces } from "./app-namespaces.ts";
import { clusterRbacFile, clusterSetup } from "./cluster-setup.ts";
import type { Draft } from "./draft.ts";
import { harmCase, harmRules, toolNamespacesRuleName } from "./harm-rules.ts";
import {
  type Job,
  type JobScope,
  jobCases,
  jobResources,
  jobRules,
  privilegesCase,
  privilegesRule,
  protectionRule,
  wideGrantsRule,
} from "./job-rules.ts";
import { addAdmissionPolicy, addKindRights, addToRbac } from "./kind-rights.ts";
import { addDeleteRules, addKindRules, appKinds, listOpenedKinds } from "./kind-rules.ts";
import { addOperateRole, operateRoleStep } from "./operate.ts";
import { type Approvals, allGroups, detectStartingPolicy, requireSignedInApprovers, rulesPath } from "./policies.ts";
import type { Choice, Questions } from "./questions.ts";
import type { InitContext } from "./run.ts";
import { addRecordedRole, recordedRoleStep, requireShellSetup } from "./shells.ts";

const choices: readonly Choice<Job>[] = [
  { value: "apply", label: "Apply manifests", hint: "untick it if manifests come from Git" },
  { value: "delete", label: "Delete objects", hint: "such as a stuck pod" },
  { value: "grant", label: "Grant access for a time", hint: "the role view, for kubectl" },
  {
    value: "operate",
    label: "Approve a shift once",
    hint: "up to 20 restarts, scales and rollbacks with no further vote",
  },
];
/** These are ticked. `operate` lets changes run that no approver has seen, so somebody must choose it. */
const mainJobs: readonly Job[] = ["apply", "delete", "grant"];

const resourceNames = jobResources.map((resource) => resource.split(".")[0]).join(", ");
const rights: Readonly<Record<Job, string>> = {
  apply: `create and patch ${resourceNames}; when first set up, also accounts, claims, network policies, new namespaces and Secrets`,
  delete: `delete and patch ${resourceNames}; with Argo CD, Flux or Helm also create them`,
  grant: "create RoleBindings to the role view or to rights that it has; in each cluster, delete any RoleBinding",
  operate: "no further rights",
  exec: "run any command in any pod, and so read its Secrets",
};

function sayRights(questions: Questions, jobs: readonly Job[]): void {
  if (jobs.length === 0) return;
  const lines = jobs.map((job) => `\n- for ${job}: ${rights[job]}`).join("");
  questions.say(`The bot gets these rights. The policy limits people, but not a thief of the bot's token.${lines}`);
}

async function askJobs(questions: Questions): Promise<readonly Job[]> {
  const isAsked = questions.isInteractive && !questions.has("jobs");
  if (isAsked) sayRights(questions, mainJobs);
  const jobs = await questions.several({ flag: "jobs", message: "What else may people ask for?" }, choices, mainJobs);
  if (!isAsked) sayRights(questions, jobs);
  return jobs;
}

/** A script gets further rights and rules only if it passes a flag for them. */
export async function offerJobs(run: InitContext, cluster: string, approvals: Approvals): Promise<void> {
  const { questions, draft } = run;
  const hasFlag = questions.has("jobs") || (draft.config.isNew && questions.has("cluster-users"));
  if (approvals === null) return;
  if (hasFlag || questions.isInteractive) writeJobs(run, await askJobs(questions), jobScope(draft, cluster, approvals));
  else addMissingJobsStep(draft, cluster);
}

/** An admin expects a further cluster to have the jobs of the others. */
function addMissingJobsStep({ config, manualSteps }: Draft, cluster: string): void {
  const clusters = listAt(config.json, "clusters").map((entry) => textAt(entry, "name"));
  const jobs = mainJobs.filter((job) => clusters.some((name) => config.find(rulesPath, `${name}-${job}`) !== null));
  if (jobs.length > 0)
    manualSteps.push(
      `Without --jobs, ${cluster} got no rules for ${formatList(jobs)}. To add them: countersign init --add jobs --jobs ${jobs.join()} --clusters ${cluster}`,
    );
}

/** Adds one job to an installation, or asks which. */
export async function addJobs(run: InitContext, only?: Job): Promise<void> {
  const { questions, draft } = run;
  if (only !== undefined) sayRights(questions, [only]);
  const jobs = only === undefined ? await askJobs(questions) : [only];
  const clusters = await askClusters(run);
  const approvals = detectStartingPolicy(draft);
  if (approvals === undefined) throw new UsageError(formatOwnRules(draft, jobs, clusters));
  if (approvals === null && jobs.length > 0) addHaltRules(draft);
  for (const cluster of clusters) writeJobs(run, jobs, jobScope(draft, cluster, approvals));
}

/** Adds a recorded role, and the rules for grants. */
export async function addShells(run: InitContext): Promise<void> {
  const { questions, draft } = run;
  requireShellSetup(draft);

  const clusters = await askClusters(run);
  const approvals = detectStartingPolicy(draft);
  if (approvals === undefined) throw new UsageError(formatOwnRules(draft, ["grant"], clusters, [recordedRoleStep]));

  questions.say(`The bot gets the right to ${rights.exec}. The policy limits people, but not a thief of its token.`);
  if (approvals === null) addHaltRules(draft);
  for (const cluster of clusters) {
    const scope = jobScope(draft, cluster, approvals);
    writeRules(draft, ["grant"], scope);
    writeJobs(run, [], scope);
  }
  addRecordedRole(draft);
}

export async function askClusters({ questions, draft }: InitContext): Promise<readonly string[]> {
  const names = listAt(draft.config.json, "clusters").map((cluster) => textAt(cluster, "name"));
  if (names.length === 1 && !questions.has("clusters")) return names;
  const all = names.map((value) => ({ value, label: value }));
  return questions.several({ flag: "clusters", message: "In which clusters?" }, all, names);
}

/** An admin may have given staging approvals, so its rule decides, and not its name. */
export function jobScope({ config }: Draft, cluster: string, approvals: Approvals): JobScope {
  const environment = textAt(config.json, ...(config.find(["clusters"], cluster) ?? []), "environment");
  const rule = config.find(rulesPath, environment);
  const { allow, when } = mapAt(rule && at(config.json, ...rule));
  const { verbs: _, ...scope } = mapAt(when);
  const manifestsRule = `${cluster}-manifests`;
  return {
    cluster,
    count: approvals ?? 1,
    isRelaxed: allow === true,
    isOpenToAll: allow === true && isDeepStrictEqual(scope, { environments: environment, groups: allGroups }),
    manifestsRule: config.find(rulesPath, manifestsRule) === null ? null : manifestsRule,
  };
}

function writeJobs(run: InitContext, jobs: readonly Job[], scope: JobScope): void {
  const { questions, draft } = run;
  const { config, cases } = draft;
  const { cluster } = scope;
  const protection = protectionRule(scope, protectedNamespacesOf(draft, cluster));
  if (config.find(rulesPath, protection.name) === null)
    questions.say(
      `The rule ${protection.name} closes kube-system and the bot's namespaces, also to a sync or a drain that reaches them.`,
    );
  config.addNamed(rulesPath, protection, "the “if” leaves out outside systems");
  config.addNamed(rulesPath, wideGrantsRule(scope));
  addPrivilegesRule(run, scope);
  if (clusterSetup(draft, cluster) === null)
    questions.warn(
      `${clusterRbacFile(draft, cluster)} does not name the bot's namespace. Check that the rule ${protection.name} lists it.`,
    );
  if (scope.isRelaxed) writeHarmRules(run, scope);
  // A job that is set up already keeps its kinds.
  const newJobs = jobs.filter((job) => config.find(rulesPath, `${cluster}-${job}`) === null);
  writeRules(draft, jobs, scope);
  if (newJobs.includes("apply")) addAppKinds(run, scope);
  if (newJobs.includes("delete")) addDeleteRules(draft, scope, listOpenedKinds(draft, scope));
  if (jobs.includes("delete")) cases.removeNamed(["cases"], `nobody deletes in ${cluster}`);
  if (jobs.includes("apply") || jobs.includes("delete")) addToRbac(draft, cluster, { kinds: jobResources });
  if (jobs.includes("grant")) addViewRole(draft, cluster);
  if (jobs.includes("operate")) addOperateRole(draft);
  if (jobs.includes("exec")) config.set([...(config.find(["clusters"], cluster) ?? []), "podCommands", "free"], true);
  if (at(config.json, "identity") !== undefined) requireSignedInApprovers(draft);
}

export function addPrivilegesRule({ questions, draft: { config, cases } }: InitContext, scope: JobScope): void {
  const rule = privilegesRule(scope);
  if (config.find(rulesPath, rule.name) !== null) return;

  questions.say(`The rule ${rule.name} denies a workload that gains privileges, host mounts or host namespaces.`);
  config.add(rulesPath, rule);
  cases.addNamed(["cases"], privilegesCase(scope));
}

function addAppKinds(run: InitContext, scope: JobScope): void {
  const { cluster } = scope;
  const obstacle = addAdmissionPolicy(run, cluster);
  if (obstacle !== null) run.questions.warn(`${cluster} gets no admission policy, so Secrets stay closed. ${obstacle}`);

  const kinds = appKinds.filter(({ resource }) => resource !== "secrets" || obstacle === null);
  for (const kind of kinds) addKindRules(run.draft, scope, kind, null);
  addKindRights(run, cluster, { kinds, namespaces: null });
}

function writeRules({ config, cases }: Draft, jobs: readonly Job[], scope: JobScope): void {
  for (const job of jobs) {
    for (const rule of jobRules(job, scope)) config.addNamed(rulesPath, rule);
    for (const testCase of jobCases(job, scope)) cases.addNamed(["cases"], testCase);
  }
}

/** A rule that exists keeps its conditions, and only gains the namespaces of further tools. */
function writeHarmRules({ questions, draft }: InitContext, scope: JobScope): void {
  const { config, cases } = draft;
  const { cluster } = scope;
  const namespaces = toolNamespaces(draft, cluster);
  const rules = harmRules(scope, namespaces);

  if (rules.some(({ name }) => config.find(rulesPath, name) === null)) {
    const inTools = namespaces.length === 0 ? "" : ` So does a change in ${formatList(namespaces)}, where tools run.`;
    questions.say(`In ${cluster}, an outage, lost data or any other new harm needs approval.${inTools}`);
  }
  for (const rule of rules) config.addNamed(rulesPath, rule);
  if (scope.isOpenToAll) cases.addNamed(["cases"], harmCase(scope));

  const ofTools = config.find(rulesPath, toolNamespacesRuleName(cluster));
  if (ofTools === null) return;
  for (const namespace of namespaces) config.addOnce([...ofTools, "when", "namespaces"], namespace);
}

/** A read-only policy had nothing to stop. */
function addHaltRules({ config }: Draft): void {
  const when = (...verbs: readonly string[]) => ({ verbs, groups: allGroups });
  const approvals = { count: 1, from: "approvers" };
  config.addNamed(rulesPath, { name: "halt", when: when("halt", "freeze"), allow: true });
  config.addNamed(rulesPath, { name: "unhalt", when: when("unhalt", "unfreeze"), approvals });
}

const kindsStep = `Run: countersign rbac --cluster NAME --write --kinds ${jobResources.join()}`;
const stepsByHand: Readonly<Record<Job, string>> = {
  apply: kindsStep,
  delete: kindsStep,
  grant: "Set access.roles, and without sign-in access.clusterUsers: docs/use/temporary-access.md",
  operate: operateRoleStep,
  exec: "Set clusters[].podCommands: docs/use/exec.md#rules-for-commands-in-pods",
};

/** Under unknown rules, a new role or right could be usable without an approval. So nothing is written. */
function formatOwnRules(
  draft: Draft,
  jobs: readonly Job[],
  clusters: readonly string[],
  steps = jobs.map((job) => stepsByHand[job]),
): string {
  const rules = clusters.flatMap((cluster) => {
    const scope = jobScope(draft, cluster, 1);
    return [
      protectionRule(scope, protectedNamespacesOf(draft, cluster)),
      wideGrantsRule(scope),
      privilegesRule(scope),
      ...harmRules(scope, toolNamespaces(draft, cluster)),
      ...distinctBy(
        jobs.flatMap((job) => jobRules(job, scope)),
        ({ name }) => name,
      ),
    ];
  });
  return [
    `The rules of ${draft.config.file} are your own, so init adds none. Add rules like these, with your own groups:`,
    ...rules.map((rule) => `  - ${JSON.stringify(rule)}`),
    ...new Set(steps),
    "Then run: countersign init --add rbac",
  ].join("\n");
}
