// Keeps an additional bot in a cluster from using the first bot's namespace and role names.
import { type Json, listAt, textAt } from "../../core/json/json.ts";
import { botNamespaceName, botObjectName, checkInstallation, watchesUserName } from "../../core/kube/installation.ts";
import type { Survey } from "../../integrations/kubernetes/survey/survey.ts";
import type { BotAccount } from "../../kubernetes/rbac.ts";
import { UsageError } from "../args.ts";
import { type Draft, installationOf } from "./draft.ts";
import type { InitContext } from "./run.ts";

/** The release, its account and its Secret have the same names for every bot, so each bot needs its own namespace. */
export function askNamespace({ questions, draft }: InitContext, { botNamespaces }: Survey): Promise<string> {
  return questions.text({
    flag: "namespace",
    message: "In which namespace will the bot run?",
    initial: botNamespaceName(installationOf(draft)),
    check: (answer) => {
      if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(answer))
        return "Use at most 63 lower-case letters, digits and dashes.";
      return botNamespaces?.includes(answer) === true
        ? "A bot runs there already. To change it, run init in the folder with its files. A further bot needs another namespace, and --installation NAME."
        : null;
    },
  });
}

export async function askInstallation({ questions, draft }: InitContext, why = ""): Promise<void> {
  const installation = await questions.text({
    flag: "installation",
    message: `${why}Under which name does this bot keep its roles apart? Such as team-b`,
    check: checkInstallation,
  });
  draft.config.set(["installation"], installation);
  const watches = draft.config.find(["accounts"], "watches");
  if (watches !== null) draft.config.set([...watches, "user"], watchesUserName(installation));
}

/** Applying RBAC replaces the roles and bindings of the same names, so another bot would lose its rights. */
export async function avoidOtherBots(run: InitContext, addedCluster: string): Promise<void> {
  const { questions, draft } = run;
  for (let conflict = checkNamesFree(draft); conflict !== null; conflict = checkNamesFree(draft)) {
    if (!draft.config.isNew)
      throw new UsageError(
        `${conflict} To share the cluster, one of the two bots needs another “installation” in its configuration.`,
      );
    if (!questions.isInteractive)
      throw new UsageError(`${conflict} For a further bot, add --installation with a new name.`);
    await askInstallation(run, `${conflict}\n`);
  }
  const survey = draft.knownClusters.get(addedCluster)?.admin?.survey;
  if (survey !== undefined && findBotBinding(draft, survey) !== undefined)
    questions.warn(
      `In ${addedCluster}, this account has a bot's roles already, and the new RBAC replaces them. If another bot uses them, give this one an account of its own, and --installation NAME.`,
    );
}

function checkNamesFree(draft: Draft): string | null {
  for (const [name, { bot }] of draft.addedClusters) {
    const survey = draft.knownClusters.get(name)?.admin?.survey;
    const other = survey && findOtherBot(draft, survey, bot);
    if (other)
      return `Another bot, ${other}, has the ClusterRoleBinding ${botObjectName(installationOf(draft))} in ${name}. If that bot is gone, remove its RBAC first.`;
  }
  return null;
}

/** The user name of whoever else is bound to the role that this bot would get, or null. */
export function findOtherBot(draft: Draft, survey: Survey, bot: BotAccount): string | null {
  return findOtherSubject(findBotBinding(draft, survey), bot);
}

export function findOtherSubject(binding: Json | undefined, ...own: readonly BotAccount[]): string | null {
  const users = listAt(binding, "subjects").map(subjectUserName);
  return users.find((user) => own.every((bot) => user !== subjectUserName({ ...bot }))) ?? null;
}

function findBotBinding(draft: Draft, { clusterRoleBindings }: Survey): Json | undefined {
  return clusterRoleBindings?.find(
    (binding) => textAt(binding, "metadata", "name") === botObjectName(installationOf(draft)),
  );
}

function subjectUserName(subject: Json): string {
  const [namespace, name] = [textAt(subject, "namespace"), textAt(subject, "name")];
  return textAt(subject, "kind") === "ServiceAccount" ? `system:serviceaccount:${namespace}:${name}` : name;
}
