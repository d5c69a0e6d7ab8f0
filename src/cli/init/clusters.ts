// Adds a cluster from a kubeconfig context, with the tools that it has.
import { readVersion } from "../../app/version.ts";
import { at, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import type { ContextPlugin, KubeContext } from "../../integrations/kubernetes/contexts.ts";
import { type Survey, surveyCluster } from "../../integrations/kubernetes/survey.ts";
import type { BotAccount } from "../../kubernetes/rbac.ts";
import { constrainsImpersonation } from "../../kubernetes/server-version.ts";
import { UsageError } from "../args.ts";
import { checkHttpUrl } from "./answers.ts";
import { adminContextFor, contextsIn, knownAs, onlyFileOf, shortName, warnOfExpiry } from "./contexts.ts";
import type { Draft } from "./draft.ts";
import { execKey, execOf } from "./exec-key.ts";
import { reachFromPod } from "./pod-access.ts";
import { type Approvals, addClusterRules } from "./policies.ts";
import type { Questions } from "./questions.ts";
import { type Tool, toolsIn } from "./tools.ts";

interface Options {
  /** Null for KUBECONFIG or ~/.kube/config. */
  readonly kubeconfig: string | null;
  /** Undefined leaves the rules alone. */
  readonly approvals: Approvals | undefined;
}

export async function addCluster(
  questions: Questions,
  draft: Draft,
  { kubeconfig, approvals }: Options,
): Promise<void> {
  const { config, values } = draft;
  const others = listAt(config.json, "clusters");
  const isHome = values !== null && others.length === 0;
  const picked = await pickContext(questions, draft, { kubeconfig, isHome });
  if (picked === null) return;
  const { context, survey, plugin } = picked;
  const isBots = !isHome && (values === null || context.signIn.kind !== "cloud");
  if (isBots) warnOfExpiry(questions, context, kubeconfig);
  const name = await questions.text({
    flag: "name",
    message: "What do people call this cluster in Slack?",
    initial: shortName(context.name),
    check: (answer) => {
      if (others.some((one) => textAt(one, "name") === answer)) return "Another cluster has this name.";
      return /^[a-z][a-z0-9-]{0,39}$/.test(answer)
        ? null
        : "Begin with a letter, and use lower-case letters, digits and dashes.";
    },
  });
  // A guess from the name could drop the approvals of a production cluster.
  const environment = await questions.select(
    { flag: "environment", message: "Is it production?" },
    [
      { value: "production", label: "Production" },
      { value: "staging", label: "Staging or development", hint: "changes need no approval" },
    ],
    "production",
  );
  const { access, bot } = isHome
    ? { access: { inCluster: true }, bot: chartAccount }
    : values === null
      ? reachFromMachine(questions, { context, survey, plugin, kubeconfig })
      : await reachFromPod(questions, draft, { context, survey, name, kubeconfig });
  // With one cluster, commands that name none meant that one.
  if (others.length === 1 && at(others[0], "default") === undefined) config.set(["clusters", 0, "default"], true);
  const impersonation = others.map((one) => at(one, "impersonation")).find((one) => one !== undefined);
  config.add(["clusters"], { name, environment, ...access, ...(impersonation !== undefined && { impersonation }) });
  if (Object.keys(access).length > 1) config.unfold(["clusters", others.length]);
  const constrained = constrainsImpersonation(survey.version) === true;
  draft.addedClusters.set(name, {
    context: isBots && !survey.isAdmin ? adminContextFor(context, kubeconfig) : context.name,
    kubeconfig: onlyFileOf(context, kubeconfig),
    server: context.server,
    bot,
    constrained,
  });

  const tools = await askTools(questions, survey, isHome);
  for (const tool of tools) if (tool.urls !== undefined) await addSystem(questions, draft, { tool, name, isHome });
  if (approvals !== undefined) addClusterRules(draft, { name, environment, tools }, approvals);
  else questions.warn(`The rules of ${config.file} are your own, so none was added. Check what they allow in ${name}.`);
}

const ownContextHint = "To give the bot a context of its own, see docs/operate/cluster-credentials.md.";

const chartAccount: BotAccount = { kind: "ServiceAccount", namespace: "countersign", name: "countersign" };

interface Reached {
  readonly context: KubeContext;
  readonly survey: Survey;
  /** The program that signed in, if one ran. */
  readonly plugin: ContextPlugin | null;
}

/** In a terminal, a context that does not work leads back to the list. Null if the admin picks none. */
async function pickContext(
  questions: Questions,
  draft: Draft,
  { kubeconfig, isHome }: { readonly kubeconfig: string | null; readonly isHome: boolean },
): Promise<Reached | null> {
  const contexts = contextsIn(kubeconfig);
  if (contexts.length === 0)
    throw new UsageError("There is no kubeconfig with a context. Get one as for kubectl, or add --kubeconfig FILE.");
  const message = isHome ? "In which cluster will the bot run?" : "Which cluster should the bot work on?";
  const isFirst = listAt(draft.config.json, "clusters").length === 0;
  const unknown = contexts.filter((one) => !questions.isInteractive || knownAs(draft, one) === null);
  const choices = [
    ...unknown.map(({ name, server }) => ({ value: name, label: name, hint: server })),
    ...(isFirst || !questions.isInteractive ? [] : [{ value: "", label: "None of these" }]),
  ];
  for (;;) {
    const picked = await questions.select(
      { flag: "context", message },
      choices,
      isFirst ? contexts.find((one) => one.isCurrent)?.name : undefined,
    );
    const context = contexts.find(({ name }) => name === picked);
    if (context === undefined) return null;
    try {
      const known = knownAs(draft, context);
      // A second name with another environment would get round the first one's approvals.
      if (known !== null) throw new Error(`it leads to the cluster ${known}, which is configured already`);
      const reached = await reach(context, kubeconfig, draft.values === null);
      if (draft.values !== null && !isHome && context.signIn.kind !== "cloud" && reached.survey.isAdmin)
        throw new Error(`it holds an admin's credentials, which would be copied to the pod. ${ownContextHint}`);
      return reached;
    } catch (error) {
      const problem = `The context ${picked} can't be used: ${redact(errorMessage(error))}`;
      if (!questions.isInteractive) throw new Error(problem, { cause: error });
      questions.warn(problem);
    }
  }
}

/** A cloud's CLI may hold a person's login that the built-in sign-in can't use, so both are tried. */
async function reach(context: KubeContext, file: string | null, prefersBuiltIn: boolean): Promise<Reached> {
  const { signIn } = context;
  const withPlugin = async (plugin: ContextPlugin | null): Promise<Reached> => {
    const access = {
      kind: "kubeconfig",
      file,
      context: context.name,
      ...(plugin && { exec: execOf(plugin) }),
    } as const;
    return {
      context,
      plugin,
      survey: await surveyCluster(context.name, access, { clock: systemClock, version: readVersion() }),
    };
  };
  if (signIn.kind === "unsupported") throw new Error(signIn.why);
  if (signIn.kind !== "cloud") return withPlugin(signIn.kind === "exec" ? signIn : null);
  if (signIn.plugin.command === null) return withPlugin(null);
  return prefersBuiltIn ? withPlugin(null).catch(() => withPlugin(signIn.plugin)) : withPlugin(signIn.plugin);
}

function reachFromMachine(
  questions: Questions,
  { context, survey, plugin, kubeconfig }: Reached & { readonly kubeconfig: string | null },
): { readonly access: JsonObject; readonly bot: BotAccount } {
  if (survey.isAdmin)
    questions.warn(
      `This context is an admin's (${survey.user}), and so would be the bot. That is enough to try it, but doctor fails it.\nFor real use, run the bot in the cluster. ${ownContextHint}`,
    );
  const user = questions.take("bot-user") ?? survey.user;
  if (user === "") throw new UsageError("The cluster does not say who the context's user is. Add --bot-user NAME.");
  const file = onlyFileOf(context, kubeconfig);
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
  const tools = toolsIn(survey).toSorted((a, b) => Number(b.isFound) - Number(a.isFound));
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
  const shared = servers.findIndex((one) => textAt(one, "url") === url);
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
