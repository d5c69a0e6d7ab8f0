// Answers `init`'s questions about kubeconfig contexts, without calling a cluster.
import { existsSync } from "node:fs";
import { delimiter } from "node:path";
import { type Json, listAt, numberAt, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { type KubeContext, listContexts } from "../../integrations/kubernetes/contexts.ts";
import { loadKubeconfig } from "../../integrations/kubernetes/kubeconfig.ts";
import { setupOf } from "./cluster-setup.ts";
import type { Draft } from "./draft.ts";
import type { Questions } from "./questions.ts";

export function contextsIn(kubeconfig: string | null): readonly KubeContext[] {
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

/** Null if KUBECONFIG lists several files: the context's user or cluster may then be in another one. */
export function onlyFileOf({ file }: KubeContext, given: string | null): string | null {
  return given === null && (process.env.KUBECONFIG ?? "").includes(delimiter) ? null : file;
}

/** The name of the configured cluster that has the context's server, or null. */
export function knownAs(draft: Draft, { server }: KubeContext): string | null {
  const same = listAt(draft.config.json, "clusters").find((one) => serverOf(draft, one) === server);
  return same === undefined ? null : textAt(same, "name");
}

function serverOf(draft: Draft, cluster: Json): string | undefined {
  const saved = setupOf(draft, textAt(cluster, "name"))?.server;
  const [file, context] = [textAt(cluster, "kubeconfig"), textAt(cluster, "context")];
  if (saved || !existsSync(file)) return saved;
  return listContexts(file).find((one) => (context === "" ? one.isCurrent : one.name === context))?.server;
}

/** The bot's own context can't apply its RBAC. Another one for the same server is likely the admin's. */
export function adminContextFor({ name, server }: KubeContext, kubeconfig: string | null): string {
  const others = listContexts(kubeconfig).filter((one) => one.server === server && one.name !== name);
  return (others.find(({ isCurrent }) => isCurrent) ?? others[0])?.name ?? "ADMIN_CONTEXT";
}

/** `kubectl create token` gives one that ends after an hour. */
export function warnOfExpiry(questions: Questions, { name }: KubeContext, kubeconfig: string | null): void {
  const loaded = loadKubeconfig({ kind: "kubeconfig", file: kubeconfig, context: name });
  const [, claims = ""] = (loaded.getCurrentUser()?.token ?? "").split(".");
  const seconds = numberAt(tryJson(Buffer.from(claims, "base64url").toString()), 0, "exp");
  if (seconds > 0)
    questions.warn(
      `The token of this context ends at ${new Date(seconds * 1000).toJSON()}. The bot then loses the cluster.`,
    );
}
