// Lists the contexts of a kubeconfig, and queries a cluster through one of them.
import { delimiter } from "node:path";
import { readVersion } from "../../app/version.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { CredentialError } from "../../integrations/cloud/index.ts";
import { type KubeContext, listContexts } from "../../integrations/kubernetes/contexts.ts";
import type { ShellLogin } from "../../integrations/kubernetes/credentials/sign-in.ts";
import { type Survey, surveyCluster } from "../../integrations/kubernetes/survey/survey.ts";
import type { Visit } from "../../integrations/kubernetes/survey/visit.ts";
import type { InitContext } from "./run.ts";

export function readContexts(kubeconfig: string | null): readonly KubeContext[] {
  try {
    return listContexts(kubeconfig);
  } catch (cause) {
    const { code, path } = cause as NodeJS.ErrnoException;
    if (code !== "ENOENT") throw cause;
    throw new Error(`The kubeconfig ${path} does not exist. Correct KUBECONFIG or --kubeconfig.`, { cause });
  }
}

/** `arn:aws:eks:eu-west-1:1:cluster/prod`, `ana@prod.eu-west-1.eksctl.io` and `gke_acme_europe-west1_prod` give `prod`. */
export function shortName(context: string): string {
  const last = context.replace(/^.*[/@]|^gke_.*_/, "").replace(/\.[a-z0-9-]+\.eksctl\.io$/, "");
  const name = last
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replace(/^[^a-z]+/, "")
    .slice(0, 40)
    .replace(/-$/, "");
  return name || "production";
}

/** Returns null if KUBECONFIG lists several files, because the context's user or cluster may then be in another file. */
export function onlyKubeconfigFile({ file }: KubeContext, kubeconfigFlag: string | null): string | null {
  return kubeconfigFlag === null && (process.env.KUBECONFIG ?? "").includes(delimiter) ? null : file;
}

export function surveyOptions(
  { name }: Pick<KubeContext, "name">,
  login: ShellLogin | null,
  file: string | null,
): Visit {
  const access = { kind: "kubeconfig", file, context: name } as const;
  return { name, access, login, clock: systemClock, version: readVersion() };
}

/** Use it only for a context of the admin's own kubeconfig, because it runs whichever plugin the context names. */
export async function surveyAsKubectl(
  { questions, kubeconfig, shell }: InitContext,
  context: KubeContext,
): Promise<Survey> {
  try {
    return await surveyCluster(
      surveyOptions(context, { env: shell.env, hasTerminal: questions.isInteractive }, kubeconfig),
    );
  } catch (cause) {
    if (!(cause instanceof CredentialError) || shell.hidden.length === 0) throw cause;
    const hidden = `It got all variables of your shell except the bot's own: ${shell.hidden.toSorted().join(", ")}.`;
    throw new Error(`${cause.message}. ${hidden}`, { cause });
  }
}

/** Signs in with the kubeconfig's credentials, or with the built-in sign-in for a cloud. */
export const surveyWithoutPlugin = (context: KubeContext, file: string | null): Promise<Survey> =>
  surveyCluster(surveyOptions(context, null, file));
