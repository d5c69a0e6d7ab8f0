// Lets the admin pick a context, signs in with it, and refuses one that the bot can't or must not use.
import { redact } from "../../core/secrets/secrets.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import type { KubeContext } from "../../integrations/kubernetes/contexts.ts";
import type { Survey } from "../../integrations/kubernetes/survey/survey.ts";
import { UsageError } from "../args.ts";
import { onlyKubeconfigFile, readContexts, surveyAsKubectl, surveyWithoutPlugin } from "./contexts.ts";
import { ownContextHint } from "./credential-end.ts";
import type { AdminContext } from "./draft.ts";
import type { BotPlugin } from "./exec-key.ts";
import { checkIsNew, findAdminContext } from "./known-clusters.ts";
import { neededVariables } from "./plugin-variables.ts";
import type { InitContext } from "./run.ts";

export interface PickedContext {
  readonly context: KubeContext;
  readonly survey: Survey;
  /** Whether the bot itself will sign in with this context. */
  readonly isForBot: boolean;
  /** The program that the bot must run for that, if any. */
  readonly plugin: BotPlugin | null;
  readonly admin: AdminContext | null;
}

/** In a terminal, a context that does not work leads back to the list. Returns null if the admin picks none. */
export async function pickContext(run: InitContext): Promise<PickedContext | null> {
  const { questions, draft, kubeconfig } = run;
  const contexts = readContexts(kubeconfig);
  if (contexts.length === 0)
    throw new UsageError("There is no kubeconfig with a context. Get one as for kubectl, or add --kubeconfig FILE.");
  const isFirst = draft.knownClusters.size === 0;
  const isHome = isFirst && draft.values !== null;
  const message = isHome ? "In which cluster will the bot run?" : "Which cluster should the bot work on?";
  const used = questions.isInteractive ? [...draft.knownClusters.values()].flatMap((cluster) => cluster.contexts) : [];
  const choices = [
    ...contexts.flatMap(({ name, server }) => (used.includes(name) ? [] : { value: name, label: name, hint: server })),
    ...(isFirst || !questions.isInteractive ? [] : [{ value: "", label: "None of these" }]),
  ];
  const initial = isFirst ? contexts.find((context) => context.isCurrent)?.name : undefined;
  for (;;) {
    const picked = await questions.select({ flag: "context", message }, choices, initial);
    const context = contexts.find(({ name }) => name === picked);
    if (context === undefined) return null;
    try {
      return await tryContext(run, context, !isHome && (draft.values === null || context.signIn.kind !== "cloud"));
    } catch (error) {
      const problem = `The context ${picked} can't be used: ${redact(errorMessage(error))}`;
      if (!questions.isInteractive) throw new Error(problem, { cause: error });
      questions.warn(problem);
    }
  }
}

async function tryContext(run: InitContext, context: KubeContext, isForBot: boolean): Promise<PickedContext> {
  const { survey, plugin } = await signIn(run, context, isForBot);
  const admin =
    isForBot && !survey.isAdmin
      ? await findAdminContext(run, survey.fingerprint, { server: context.server, route: context.route })
      : { context: context.name, kubeconfig: onlyKubeconfigFile(context, run.kubeconfig), survey };
  const duplicate = checkIsNew(run, context, (admin?.survey ?? survey).fingerprint);
  if (duplicate !== null) throw new Error(duplicate);
  if (isForBot && survey.isAdmin && run.draft.values !== null)
    throw new Error(`it holds an admin's credentials, which would be copied to the pod. ${ownContextHint}`);
  const botPlugin =
    isForBot && plugin !== null ? { ...plugin, variables: await neededVariables(run, context, survey) } : null;
  return { context, survey, isForBot, plugin: botPlugin, admin };
}

/** A cloud's CLI may hold a person's login that the built-in sign-in can't use, so both are tried. */
async function signIn(run: InitContext, context: KubeContext, isForBot: boolean) {
  const { signIn: method } = context;
  if (method.kind === "unsupported") throw new Error(method.why);
  const plugin = method.kind === "static" ? null : method.kind === "cloud" ? method.plugin : method;
  const signInBuiltIn = async () => ({ survey: await surveyWithoutPlugin(context, run.kubeconfig), plugin: null });
  const signInAsKubectl = async () => ({ survey: await surveyAsKubectl(run, context), plugin });
  if (method.kind !== "cloud") return signInAsKubectl();
  if (method.plugin.command === null) return signInBuiltIn();
  return isForBot ? signInBuiltIn().catch(signInAsKubectl) : signInAsKubectl();
}
