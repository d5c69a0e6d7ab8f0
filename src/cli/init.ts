// `countersign init`: asks what it needs, writes the files of an installation or adds to them, and runs `doctor`.

import { basename, dirname, join, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { loadContext } from "../app/load-context.ts";
import { packageFile } from "../app/version.ts";
import { checkPolicy } from "../approvals/lint/check.ts";
import { isConfigErrors, loadConfig } from "../config/load.ts";
import { renderConfigErrors } from "../config/problem.ts";
import type { Config } from "../core/config/config.ts";
import { listAt, textAt } from "../core/json/json.ts";
import { redact } from "../core/secrets/secrets.ts";
import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";
import { podParts } from "./doctor/all-checks.ts";
import { runDoctor } from "./doctor.ts";
import { envFileBeside, envFileName, withVariables } from "./env-file.ts";
import { askClusterUsers } from "./init/access.ts";
import { addKinds } from "./init/add-kinds.ts";
import { addAlerts } from "./init/alerts.ts";
import { askBackupDirectory, saveKeysSteps } from "./init/backups.ts";
import { hasAdminsContext, homeCluster } from "./init/cluster-setup.ts";
import { addCluster } from "./init/clusters.ts";
import { ownContextHint } from "./init/credential-end.ts";
import { addDatabase } from "./init/database.ts";
import { addDatabaseGrants } from "./init/database-grants.ts";
import { mapDestinations } from "./init/destinations.ts";
import { casesFileName, type Draft, pathBesideConfig, readText, secretName, YamlFile } from "./init/draft.ts";
import { type OutputFile, writeFiles } from "./init/files.ts";
import { gitignoreFile, gitignorePath } from "./init/gitignore.ts";
import { type Build, chooseImage, readBuild } from "./init/image.ts";
import { addJobs, addShells } from "./init/jobs.ts";
import { reidentifyCluster } from "./init/known-clusters.ts";
import { askApprovers, confirmApprovable } from "./init/lockout.ts";
import { askInstallation } from "./init/other-bots.ts";
import { addPermittedGroups, viewSteps, warnOfLeftOutGroups } from "./init/passed-groups.ts";
import { addPipeline } from "./init/pipelines/add-pipeline.ts";
import { shellWithoutSecrets } from "./init/plugin-shell.ts";
import { addBaseRules, askPolicy, detectStartingPolicy } from "./init/policies.ts";
import { Cancelled, Questions } from "./init/questions.ts";
import { rbacFiles } from "./init/rbac-files.ts";
import { takeRotatedSecrets } from "./init/rotate.ts";
import type { InitContext } from "./init/run.ts";
import { addSignIn } from "./init/sign-in.ts";
import { appLink, askChannels, askPeople, openWorkspace, prepareChannels, type Workspace } from "./init/slack.ts";
import {
  firstCommand,
  formatCliCommand,
  type InitResult,
  namespaceSteps,
  rbacSteps,
  startSteps,
  teamSteps,
  upToDateText,
} from "./init/steps.ts";
import { addTeam, followTeams } from "./init/teams/add-team.ts";
import { addWebPage, rehearsalSteps } from "./init/web.ts";
import { runbookFilesBeside } from "./runbook-directory.ts";
import { configFile, readConfig } from "./settings.ts";

const answerFlags = [
  ...["add", "runs-on", "image", "namespace", "installation", "storage-class", "backup-directory"],
  ...["policy", "engineers", "approvers", "approvals-channel", "audit-channel"],
  ...["jobs", "cluster-users", "clusters"],
  ...["channel", "idp-members"],
  ...["context", "name", "environment", "with", "prometheus-url", "alertmanager-url", "loki-url"],
  ...["cloud-identity", "bot-user", "time-zone", "url", "pager", "pager-url"],
  ...["issuer", "client-id", "slack-client-id", "idp-engineers", "idp-approvers", "user-prefix"],
  ...["host", "repository-id", "workflow", "branch"],
  ...["workloads", "logins", "schemas", "owner", "tls", "ca-file", "hidden-columns", "ddl-owner", "allow-as-owner"],
];
/** Repeating one of these adds to its list. */
const listFlags = ["kinds", "namespaces", "destinations", "on-call", "members", "events", "people"];

const options = {
  config: { type: "string" },
  kubeconfig: { type: "string" },
  link: { type: "boolean" },
  "agent-view": { type: "boolean" },
  "no-input": { type: "boolean" },
  overwrite: { type: "boolean" },
  "allow-lockout": { type: "boolean" },
  ...Object.fromEntries(answerFlags.map((flag) => [flag, { type: "string" } as const])),
  ...Object.fromEntries(listFlags.map((flag) => [flag, { type: "string", multiple: true } as const])),
} as const;

export const init: CliRun = (argv, env) => runInit(argv, env, readBuild());

export async function runInit(argv: readonly string[], env: NodeJS.ProcessEnv, build: Build): Promise<number> {
  const allowPositionals = /(^| )--add[ =]kind( |$)/.test(argv.join(" "));
  const { values, positionals } = parseArgs({ args: [...argv], options, strict: true, allowPositionals });
  const {
    config: file,
    kubeconfig = null,
    link,
    "agent-view": hasAgentView = false,
    "no-input": noInput,
    overwrite,
    "allow-lockout": allowLockout = false,
    ...answers
  } = values;
  const questions = new Questions(
    positionals.length === 0 ? answers : { ...answers, kinds: positionals.join() },
    noInput !== true && process.stdin.isTTY === true && process.stdout.isTTY === true,
  );
  if (link === true) {
    questions.print(appLink(hasAgentView));
    return 0;
  }
  try {
    const draft = await openDraft(questions, configFile(file, env));
    if (draft.config.isNew) await chooseImage(questions, draft, build);
    const workspace = await openWorkspace(questions, draft, env, hasAgentView);
    const shell = shellWithoutSecrets(draft, env);
    const run = { questions, draft, workspace, kubeconfig, shell, env, allowLockout, build };
    const afterWriting = await (draft.config.isNew ? setUp(run) : addToInstallation(run));
    if (draft.addedTeam === null && !draft.isRotation) followTeams(run);
    await askClusterUsers(run, workspace);
    questions.refuseUnusedFlags();
    const config = loadDraftConfig(draft);
    if (!draft.isRotation) await confirmApprovable(questions, config, workspace, allowLockout);
    const written = await writeFiles(questions, outputFiles(draft, config), overwrite === true);
    if (written.length > 0) questions.say(`Wrote ${written.join(", ")}.`);
    // The bot does not read .gitignore, so no step follows from it.
    const changed = written.filter((path) => path !== gitignorePath(draft));
    // A release's version is not stored in any file, so its Helm command is always needed.
    const hasSteps =
      draft.manualSteps.length > 0 || draft.isRotation || (draft.values !== null && build.release !== null);
    if (changed.length === 0 && !hasSteps) {
      // An earlier run may have failed to create a team's channel.
      if (draft.addedTeam !== null) await afterWriting?.();
      warnOfLeftOutGroups(run, config);
      questions.print([upToDateText({ draft, config, changed, build }), ...draft.pipelineSteps].join("\n"));
      return 0;
    }
    await afterWriting?.();
    return await finish(questions, { draft, config, changed, build }, { ...env, ...Object.fromEntries(draft.secrets) });
  } catch (error) {
    // A person who answers the questions needs no list of flags.
    if (error instanceof UsageError && questions.isInteractive) questions.warn(redact(error.message));
    else if (!(error instanceof Cancelled)) throw error;
    questions.print("Stopped. No file was written.");
    return 1;
  }
}

async function openDraft(questions: Questions, file: string): Promise<Draft> {
  const schema = relative(resolve(dirname(file)), packageFile("countersign.schema.json"));
  const config = new YamlFile(file, `# yaml-language-server: $schema=${schema}\n\nclusters: []\n`);
  if (config.isNew && questions.has("add"))
    throw new UsageError(`There is no ${file} to add to. Run init without --add first.`);
  const isInPod = config.isNew
    ? (await questions.select({ flag: "runs-on", message: "Where will the bot run?" }, [
        { value: "cluster", label: "In a cluster", hint: "by Helm, with a service account of its own" },
        { value: "machine", label: "On this machine", hint: "with a context of your kubeconfig" },
      ])) === "cluster"
    : readConfig(file).clusters.some(({ access }) => access.kind === "in-cluster");
  const values = isInPod
    ? new YamlFile(join(dirname(file), "values.yaml"), "# Values of Countersign's Helm chart.\n\nimage: {}\n")
    : null;
  if (values?.isNew === true && !config.isNew)
    throw new UsageError(
      `The bot runs in a cluster, so init also edits the chart's values. Put them into ${values.file}.`,
    );
  const cases = new YamlFile(
    casesFileName(file),
    `# To run these cases: countersign policy test ${basename(casesFileName(file))}\n\npolicy: ${JSON.stringify(basename(file))}\n`,
    config.isNew,
  );
  return {
    config,
    cases,
    values,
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
    addsWebPage: false,
    addedTeam: null,
    pipelineSteps: [],
    manualSteps: [],
  };
}

interface InitRun extends InitContext {
  readonly workspace: Workspace;
  readonly build: Build;
  readonly env: NodeJS.ProcessEnv;
  readonly allowLockout: boolean;
}

/** Returns a function that makes the changes in Slack later, so that a cancelled run leaves nothing behind. */
async function setUp(run: InitRun): Promise<() => Promise<void>> {
  const { questions, draft, workspace, allowLockout } = run;
  const { config } = draft;
  if (questions.has("installation")) await askInstallation(run);
  const channels = await askChannels(questions, workspace, draft);
  const approvals = await askPolicy(questions);
  const message = "Who may look at the clusters and ask for changes?";
  const engineers = await askPeople(questions, workspace, { flag: "engineers", message });
  const approvers = await askApprovers(questions, workspace, { count: approvals ?? 1, allowLockout });
  config.add(["groups"], { name: "engineers", ...engineers.source }, engineers.comment);
  config.add(["groups"], { name: "approvers", ...approvers.source }, approvers.comment);
  // Use the absolute path, so that a start from another folder does not create a second store.
  const absolutePath = (name: string): string => resolve(pathBesideConfig(draft, name));
  if (draft.values === null) config.set(["dataDirectory"], absolutePath(".countersign"));
  const checkpoints =
    draft.values === null ? absolutePath("countersign-checkpoints") : "/var/lib/countersign-checkpoints";
  config.set(["audit"], { checkpoints });
  await askBackupDirectory(run);
  addBaseRules(draft, approvals);
  do await addCluster(run, approvals);
  while (await questions.confirm("Add another cluster?", false));
  await mapDestinations(run);
  const hasAlertmanager = listAt(config.json, "alertmanager").length > 0;
  if (
    questions.has("on-call") ||
    (hasAlertmanager && (await questions.confirm("Should critical alerts open incidents?", true)))
  )
    await addAlerts(questions, draft, workspace);
  return () => prepareChannels(questions, workspace, channels, [...new Set([...engineers.ids, ...approvers.ids])]);
}

/** May return a function to call once the files are written. */
async function addToInstallation(run: InitRun): Promise<(() => void | Promise<void>) | undefined> {
  const { questions, draft, workspace, env, build } = run;
  const choice = await questions.select(
    { flag: "add", message: `${draft.config.file} exists. What do you want to add?` },
    [
      { value: "cluster", label: "A cluster" },
      { value: "team", label: "A team", hint: "with its own namespaces, approvers and channel; or more of these" },
      { value: "pipeline", label: "A pipeline", hint: "GitHub Actions or GitLab CI deploys without a stored secret" },
      { value: "alerts", label: "Incidents from Alertmanager's alerts" },
      { value: "sign-in", label: "Company sign-in", hint: "people then act with their own rights" },
      { value: "web", label: "The web page", hint: "requests and votes, also while Slack is down" },
      { value: "database", label: "A PostgreSQL database", hint: "what is slow, and approved SQL" },
      { value: "jobs", label: "Apply, delete and grant", hint: "you pick which" },
      { value: "kind", label: "More kinds for apply", hint: "such as Roles or a custom kind" },
      { value: "access", label: "Temporary access", hint: "or further people's cluster users" },
      { value: "exec", label: "Commands in pods", hint: "each needs approval" },
      { value: "shells", label: "Recorded shells", hint: "they need sign-in and agents" },
      { value: "destinations", label: "The destinations of an Argo CD hub", hint: "which cluster each one is" },
      { value: "database-grants", label: "Hidden columns of a database, or the role for its DDL" },
      {
        value: "groups",
        label: "The provider's groups that your rules permit",
        hint: "to each cluster's impersonation",
      },
      { value: "rbac", label: "Nothing: write the RBAC again", hint: "after an upgrade, or a change of the policy" },
      { value: "tokens", label: "Nothing: replace tokens" },
    ],
  );
  draft.isRotation = choice === "tokens";
  for (const cluster of listAt(draft.config.json, "clusters"))
    if (!draft.isRotation || textAt(cluster, "name") === homeCluster(draft)) await reidentifyCluster(run, cluster);
  await takeRotatedSecrets(run, env);
  if (!draft.isRotation) await chooseImage(questions, draft, build);
  if (choice === "cluster") await addCluster(run, detectStartingPolicy(draft));
  else if (choice === "alerts") await addAlerts(questions, draft, workspace);
  else if (choice === "sign-in") await addSignIn(questions, draft, env);
  else if (choice === "web") await addWebPage(questions, draft, env);
  else if (choice === "pipeline") await addPipeline(run);
  else if (choice === "jobs") await addJobs(run);
  else if (choice === "kind") await addKinds(run, loadDraftConfig(draft));
  else if (choice === "access") await addJobs(run, "grant");
  else if (choice === "exec") await addJobs(run, "exec");
  else if (choice === "shells") await addShells(run);
  else if (choice === "groups") addPermittedGroups(run, loadDraftConfig(draft));
  if (choice === "team") return addTeam(run, loadDraftConfig(draft));
  if (choice === "cluster" || choice === "destinations") await mapDestinations(run);
  if (choice === "database-grants") return addDatabaseGrants(questions, draft, loadDraftConfig(draft));
  return choice === "database" ? await addDatabase(questions, draft, env) : undefined;
}

function loadDraftConfig({ config: { text, file } }: Draft): Config {
  const config = loadConfig(text, file, { ...loadContext, check: checkPolicy, runbookFiles: runbookFilesBeside(file) });
  if (!isConfigErrors(config)) return config;
  throw new UsageError(
    `These answers give a configuration with errors, so no file was written.\n${renderConfigErrors(config)}`,
  );
}

function outputFiles(draft: Draft, config: Config): readonly OutputFile[] {
  const { cases, values, podKubeconfig, secrets } = draft;
  const envFile = envFileBeside(draft.config.file);
  const envText = withVariables(readText(envFile) ?? "", secrets);
  if (secrets.size > 0 || draft.isRotation) refuseLostSecrets(draft, envText);
  const envFiles = secrets.size > 0 ? [{ file: envFile, text: envText, isSecret: true }] : [];
  if (draft.isRotation) return [...envFiles, gitignoreFile(draft)];
  const yamlFiles = [
    draft.config,
    ...(listAt(cases.json, "cases").length > 0 ? [cases] : []),
    ...(values ? [values] : []),
  ];
  return [
    ...yamlFiles.map(({ file, text }) => ({ file, text })),
    ...rbacFiles(draft, config),
    ...[...draft.otherFiles].map(([file, text]) => ({ file, text })),
    ...(podKubeconfig ? [{ file: podKubeconfig.file, text: podKubeconfig.text, isSecret: true }] : []),
    ...envFiles,
    gitignoreFile(draft),
  ];
}

/** The Secret is built from the env file, which is not in Git and may be incomplete. */
function refuseLostSecrets({ values }: Draft, envText: string): void {
  const keys = listAt(values?.json, "secrets").flatMap((entry) =>
    textAt(entry, "secret") === secretName ? [textAt(entry, "key")] : [],
  );
  const lost = keys.filter((key) => !envText.split("\n").some((line) => line.trimStart().startsWith(`${key}=`)));
  if (lost.length > 0)
    throw new UsageError(
      `${envFileName} lacks ${lost.join(", ")}, so the bot would lose them. Restore the file from the Secret ${secretName}.`,
    );
}

/** If the bot runs on this machine, `doctor` can check its rights, so this waits until they are applied. */
async function finish(questions: Questions, written: InitResult, env: NodeJS.ProcessEnv): Promise<number> {
  const { draft, config } = written;
  const isLocal = draft.values === null;
  const view = viewSteps(draft, config);
  let rbac: readonly string[] = [...namespaceSteps(written), ...rbacSteps(written), ...(draft.addsSignIn ? [] : view)];
  if (isLocal && questions.isInteractive && rbac.length > 0 && !draft.addsSignIn) {
    questions.print(`\n${rbac.join("\n")}\n`);
    const isApplied = await questions
      .confirm("Run that in a second terminal. Is it applied? Then doctor checks the rights too.", true)
      .catch(() => false);
    if (isApplied) rbac = [];
  }
  // A new database does not have its logins yet, and adding a pipeline calls no issuer.
  const skipsSystems = draft.addsDatabase || draft.pipelineSteps.length > 0;
  const isPending = (part: string) => (part === "clusters" && rbac.length > 0) || (part === "systems" && skipsSystems);
  const skip = isLocal ? podParts.filter(isPending) : podParts;
  const write = (text: string): void => void process.stdout.write(text);
  write("\n");
  const { file } = draft.config;
  const isJustChanged = !draft.config.isNew && written.changed.includes(file);
  const { failed } = await runDoctor({ file, env, write, skip, uses: "file", isQuiet: true, isJustChanged });
  const doctorCommand = formatCliCommand("doctor", draft.config.file, env);
  const failsAdmin = !skip.includes("clusters") && config.clusters.some(({ name }) => hasAdminsContext(draft, name));
  const advice = failsAdmin
    ? `Doctor fails the admin's context, which is enough only to try the bot. ${ownContextHint}\n  Fix any other failure now.`
    : "Fix what doctor found.";
  const fix = failed === 0 ? [] : [`${advice} To check again:\n  ${doctorCommand}`];
  const [start, first] = [startSteps(written, env), firstCommand(written)];
  const login = `From then on everybody must sign in once, in Slack: ${config.command} login`;
  const steps = draft.addsSignIn
    ? [...fix, ...draft.manualSteps, ...view, ...start, first, ...rbac, login]
    : [
        ...fix,
        ...rbac,
        ...start,
        ...saveKeysSteps(draft, env),
        ...draft.manualSteps,
        first,
        ...teamSteps(written),
        ...draft.pipelineSteps,
        ...rehearsalSteps(draft, env),
      ];
  questions.print(`\nNext:\n${steps.map((step, index) => `${index + 1}. ${step.replaceAll("\n", "\n ")}`).join("\n")}`);
  return failed === 0 ? 0 : 1;
}
