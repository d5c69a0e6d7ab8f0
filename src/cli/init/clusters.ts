// Adds a cluster from a kubeconfig context, with the tools that it has.
import { at, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import type { Survey } from "../../integrations/kubernetes/survey/survey.ts";
import type { BotAccount } from "../../kubernetes/rbac.ts";
import { constrainsImpersonation } from "../../kubernetes/server-version.ts";
import { UsageError } from "../args.ts";
import { envFileName } from "../env-file.ts";
import { checkHttpUrl } from "./answers.ts";
import { adminPlaceholder } from "./cluster-setup.ts";
import { onlyKubeconfigFile, shortName } from "./contexts.ts";
import { ownContextHint, warnOfExpiry } from "./credential-end.ts";
import type { Draft } from "./draft.ts";
import { execKey } from "./exec-key.ts";
import { offerJobs } from "./jobs.ts";
import { warnOfPlaceholder } from "./known-clusters.ts";
import { askNamespace, avoidOtherBots } from "./other-bots.ts";
import { type PickedContext, pickContext } from "./pick-context.ts";
import { setUpPodAccess } from "./pod-access.ts";
import { type Approvals, addClusterRules } from "./policies.ts";
import type { Questions } from "./questions.ts";
import type { InitContext } from "./run.ts";
import { askStorageClass } from "./storage.ts";
import { detectTools, type Tool } from "./tools.ts";

/** Without `approvals`, the rules are left alone. */
export async function addCluster(run: InitContext, approvals: Approvals | undefined): Promise<void> {
  const { questions, draft, kubeconfig } = run;
  const { config, values } = draft;
  const others = listAt(config.json, "clusters");
  const isHome = values !== null && others.length === 0;
  const picked = await pickContext(run);
  if (picked === null) return;
  const { context, survey } = picked;
  if (picked.isForBot) warnOfExpiry(run, context);
  const name = await questions.text({
    flag: "name",
    message: "What do people call this cluster in Slack?",
    initial: shortName(context.name),
    check: (answer) => {
      if (others.some((other) => textAt(other, "name") === answer)) return "Another cluster has this name.";
      return /^[a-z][a-z0-9-]{0,39}$/.test(answer)
        ? null
        : "Begin with a letter, and use lower-case letters, digits and dashes.";
    },
  });
  // Always ask, because a guess from the name could drop the approvals of a production cluster.
  const environment = await questions.select(
    { flag: "environment", message: "Is it production?" },
    [
      { value: "production", label: "Production" },
      { value: "staging", label: "Staging or development", hint: "most changes need no approval" },
    ],
    "production",
  );
  const { access, bot } = isHome
    ? await runInCluster(run, survey)
    : values === null
      ? reachFromMachine(run, picked)
      : await setUpPodAccess(questions, draft, { ...picked, name, kubeconfig });
  // While there was one cluster, commands without a cluster meant that one, so it becomes the default.
  if (others.length === 1 && at(others[0], "default") === undefined) config.set(["clusters", 0, "default"], true);
  const impersonation = others.map((other) => at(other, "impersonation")).find((other) => other !== undefined);
  config.add(["clusters"], { name, environment, ...access, ...(impersonation !== undefined && { impersonation }) });
  if (Object.keys(access).length > 1) config.unfold(["clusters", others.length]);
  rememberCluster(run, picked, { name, bot });
  await avoidOtherBots(run, name);

  const tools = await askTools(questions, survey, isHome);
  for (const tool of tools) if (tool.urls !== undefined) await addSystem(questions, draft, { tool, name, isHome });
  if (approvals !== undefined) addClusterRules(draft, { name, environment, tools }, approvals);
  else questions.warn(`The rules of ${config.file} are your own, so none was added. Check what they allow in ${name}.`);
  await offerJobs(run, name, approvals ?? null);
}

function rememberCluster(
  run: InitContext,
  { context, survey, admin }: PickedContext,
  { name, bot }: { name: string; bot: BotAccount },
): void {
  const { fingerprint } = admin?.survey ?? survey;
  const contexts = [context.name, ...(admin === null ? [] : [admin.context])];
  run.draft.knownClusters.set(name, { fingerprint, route: context.route, admin, contexts, survey });
  run.draft.addedClusters.set(name, {
    context: admin?.context ?? adminPlaceholder,
    kubeconfig: admin?.kubeconfig ?? null,
    server: context.server,
    ...(fingerprint.uid !== null && { uid: fingerprint.uid }),
    bot,
    constrained: constrainsImpersonation(survey.version) === true,
  });
  if (admin === null) warnOfPlaceholder(run, name);
}

interface ClusterAccess {
  readonly access: JsonObject;
  readonly bot: BotAccount;
}

async function runInCluster(run: InitContext, survey: Survey): Promise<ClusterAccess> {
  const namespace = await askNamespace(run, survey);
  await askStorageClass(run, survey);
  return { access: { inCluster: true }, bot: { kind: "ServiceAccount", namespace, name: "countersign" } };
}

function reachFromMachine(
  { questions, kubeconfig }: InitContext,
  { context, survey, plugin }: PickedContext,
): ClusterAccess {
  if (plugin !== null && plugin.variables.length > 0)
    questions.warn(
      `The context's plugin needs ${plugin.variables.join(", ")}. Set each wherever the bot starts, or add it to ${envFileName}.`,
    );
  if (survey.isAdmin)
    questions.warn(
      `This context is an admin's (${survey.user}), and so would be the bot. That is enough to try it, but doctor fails it.\nFor real use, run the bot in the cluster. ${ownContextHint}`,
    );
  const user = questions.take("bot-user") ?? survey.user;
  if (user === "") throw new UsageError("The cluster does not say who the context's user is. Add --bot-user NAME.");
  const file = onlyKubeconfigFile(context, kubeconfig);
  return {
    access: {
      ...(file !== null && { kubeconfig: file }),
      context: context.name,
      ...(plugin && { exec: execKey(plugin) }),
    },
    bot: { kind: "User", name: user },
  };
}

async function askTools(questions: Questions, survey: Survey, isHome: boolean): Promise<readonly Tool[]> {
  const tools = detectTools(survey).toSorted((a, b) => Number(b.isFound) - Number(a.isFound));
  const found = tools.filter(({ isFound }) => isFound).map(({ title }) => title);
  questions.say(`Kubernetes ${survey.version}${found.length === 0 ? "" : `, with ${found.join(", ")}`}.`);
  if (survey.services === null)
    questions.say(
      "This context may not list Services, so Prometheus, Alertmanager, Loki and Helm were not looked for.",
    );
  // Outside its cluster, a system needs an address from the admin. Helm needs Secrets.
  const initial = tools.filter(({ name, isFound, urls }) =>
    urls === undefined ? isFound && name !== "helm" : (isFound && isHome) || questions.has(`${name}-url`),
  );
  const picked = await questions.several(
    { flag: "with", message: "What should the bot work with?" },
    tools.map(({ name, title, hint, isFound }) => ({ value: name, label: isFound ? `${title} (found)` : title, hint })),
    initial.map(({ name }) => name),
  );
  return tools.filter(({ name }) => picked.includes(name));
}

async function addSystem(
  questions: Questions,
  { config }: Draft,
  { tool, name, isHome }: { readonly tool: Tool; readonly name: string; readonly isHome: boolean },
): Promise<void> {
  const flag = `${tool.name}-url`;
  const [first, ...more] = isHome ? (tool.urls ?? []) : [];
  if (more.length > 0) questions.say(`${tool.title} also has the Services ${more.join(", ")}.`);
  const message = `Under which address does the bot reach ${tool.title}?`;
  const url = await questions.text({
    flag,
    message,
    check: checkHttpUrl,
    ...(first !== undefined && { initial: first }),
  });
  const servers = listAt(config.json, tool.name);
  const shared = servers.findIndex((server) => textAt(server, "url") === url);
  if (shared >= 0) {
    if (at(servers[shared], "clusters") !== undefined) config.add([tool.name, shared, "clusters"], name);
    return;
  }
  const isPrivate = url.startsWith("http:") || /\.svc(\.|$)/.test(new URL(url).hostname);
  config.add([tool.name], {
    ...(servers.length > 0 && { name }),
    url,
    clusters: [name],
    ...(isPrivate && { allowPrivateNetwork: true }),
  });
}
