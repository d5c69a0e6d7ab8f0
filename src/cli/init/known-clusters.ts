// Identifies each cluster by its answers, to find its admin's context and to tell whether it is configured already.
import { at, type Json, textAt } from "../../core/json/json.ts";
import type { KubeContext } from "../../integrations/kubernetes/contexts.ts";
import { type Fingerprint, isSameCluster } from "../../integrations/kubernetes/survey/fingerprint.ts";
import { adminPlaceholder, clusterRbacFile, clusterSetup } from "./cluster-setup.ts";
import { onlyKubeconfigFile, readContexts, surveyAsKubectl, surveyWithoutPlugin } from "./contexts.ts";
import { type AdminContext, type ClusterSetup, type Draft, type KnownCluster, pathBesideConfig } from "./draft.ts";
import { findOtherBot } from "./other-bots.ts";
import { podKubeconfigName } from "./pod-access.ts";
import type { InitContext } from "./run.ts";

/** Each candidate may start a login, and one gateway can serve hundreds of clusters. */
const maxCandidates = 8;

/** Tries the contexts with the cluster's address, likeliest first. Returns null unless an admin's context leads there. */
export async function findAdminContext(
  run: InitContext,
  fingerprint: Fingerprint,
  likely: { readonly server: string; readonly route?: string; readonly name?: string },
): Promise<AdminContext | null> {
  const rank = ({ name, route, isCurrent }: KubeContext): number =>
    4 * Number(name === likely.name) + 2 * Number(route === likely.route) + Number(isCurrent);
  const candidates = readableContexts(run.kubeconfig)
    .filter(({ name, server }) => name === likely.name || server === likely.server)
    .toSorted((a, b) => rank(b) - rank(a));
  for (const context of candidates.slice(0, maxCandidates)) {
    const survey = await surveyAsKubectl(run, context).catch(() => null);
    if (survey === null || isSameCluster(survey.fingerprint, fingerprint) !== true) continue;
    if (survey.isAdmin || context.name === likely.name)
      return { context: context.name, kubeconfig: onlyKubeconfigFile(context, run.kubeconfig), survey };
  }
  return null;
}

/**
 * Returns why the context can't be added as a cluster, or null. A second name with another environment would bypass the
 * first one's approvals.
 */
export function checkIsNew(
  { questions, draft }: InitContext,
  context: KubeContext,
  fingerprint: Fingerprint,
): string | null {
  const comparisons = [...draft.knownClusters].map(([name, known]) => ({
    name,
    isSame: known.fingerprint && isSameCluster(known.fingerprint, fingerprint),
    hasRoute:
      known.route === null ? clusterSetup(draft, name)?.server === context.server : known.route === context.route,
  }));
  const same = comparisons.find(({ isSame }) => isSame === true);
  if (same !== undefined) return `it leads to the cluster ${same.name}, which is configured already`;
  const unsure = comparisons.filter(({ isSame }) => isSame === null);
  const sameAddress = unsure.find(({ hasRoute }) => hasRoute);
  if (sameAddress !== undefined)
    return `it has the address of the cluster ${sameAddress.name}, which is configured already. If it is another cluster, let the users of both get the namespace kube-system, whose uid tells them apart`;
  if (unsure.length > 0)
    questions.warn(
      `init can't tell whether this is another cluster than ${unsure.map(({ name }) => name).join(" and ")}. Once the RBAC is applied, doctor can.`,
    );
  return null;
}

/** Identifies a configured cluster again: on another machine, or later, its saved context may lead to another cluster. */
export async function reidentifyCluster(run: InitContext, cluster: Json): Promise<void> {
  const { questions, draft } = run;
  const name = textAt(cluster, "name");
  const setup = clusterSetup(draft, name);
  const known = await identifyCluster(run, cluster, setup);
  const otherBot = setup && known.admin && findOtherBot(draft, known.admin.survey, setup.bot);
  draft.knownClusters.set(name, otherBot ? { ...known, admin: null } : known);
  if (otherBot)
    questions.warn(
      `In ${name}, the bot's roles are bound to ${otherBot}, who would lose them. So commands for it have ${adminPlaceholder} in place of a context.`,
    );
  else if (setup !== null && known.admin === null) warnOfPlaceholder(run, name);
}

export function warnOfPlaceholder({ questions }: InitContext, cluster: string): void {
  questions.warn(
    `No context of your kubeconfig answered as an admin of ${cluster}. In the commands for it, replace ${adminPlaceholder}. For another kubeconfig, add --kubeconfig FILE.`,
  );
}

async function identifyCluster(run: InitContext, cluster: Json, setup: ClusterSetup | null): Promise<KnownCluster> {
  const botContext = findBotContext(run.draft, cluster);
  const saved = setup?.uid === undefined ? null : { uid: setup.uid, flowSchema: null, allFlowSchemas: null };
  const usesAdminContext =
    at(cluster, "inCluster") === true || (run.draft.values !== null && botContext?.signIn.kind === "cloud");
  // Without a saved uid, only the context that was picked can say which cluster is meant.
  const picked = readableContexts(run.kubeconfig).find(({ name, server, file }) =>
    usesAdminContext
      ? name === setup?.context && server === setup.server
      : name === botContext?.name && file === botContext.file,
  );
  const surveyContext = async () =>
    picked
      ? surveyAsKubectl(run, picked)
      : botContext?.signIn.kind === "static"
        ? surveyWithoutPlugin(botContext, botContext.file)
        : null;
  const liveFingerprint =
    saved !== null && usesAdminContext ? null : ((await surveyContext().catch(() => null))?.fingerprint ?? null);
  const expected = saved ?? liveFingerprint;
  const found =
    setup && expected && (await findAdminContext(run, expected, { server: setup.server, name: setup.context }));
  const fileFingerprint = found?.survey.fingerprint ?? expected;
  // The RBAC file is named after the cluster, and the configuration may have given that name to another cluster since.
  const isOtherCluster =
    fileFingerprint !== null && liveFingerprint !== null && isSameCluster(fileFingerprint, liveFingerprint) === false;
  if (isOtherCluster)
    run.questions.warn(
      `${clusterRbacFile(run.draft, textAt(cluster, "name"))} was written for another cluster than the one that has this name now. If you renamed clusters, rename their files too, and run init again.`,
    );
  const admin = isOtherCluster ? null : found;
  return {
    fingerprint: isOtherCluster ? liveFingerprint : fileFingerprint,
    route: (botContext ?? picked)?.route ?? null,
    admin,
    contexts: [botContext?.name, admin?.context].flatMap((name) => name ?? []),
  };
}

/** The bot's context for a configured cluster, if this machine has it. */
function findBotContext(draft: Draft, cluster: Json): KubeContext | null {
  if (at(cluster, "inCluster") === true) return null;
  const file =
    draft.values === null ? textAt(cluster, "kubeconfig") || null : pathBesideConfig(draft, podKubeconfigName);
  const name = textAt(cluster, "context");
  return readableContexts(file).find((context) => (name === "" ? context.isCurrent : context.name === name)) ?? null;
}

/** Ignores an unreadable kubeconfig, because adding alerts or replacing a token needs none. */
function readableContexts(file: string | null): readonly KubeContext[] {
  try {
    return readContexts(file);
  } catch {
    return [];
  }
}
