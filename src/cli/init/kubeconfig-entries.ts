// Reads the cluster and the user of a context as they are written, with the content of the files that they name.
import { dirname, resolve } from "node:path";
import { readLimited } from "../../core/files/read-limited.ts";
import { type Json, type JsonObject, textAt } from "../../core/json/json.ts";
import type { KubeContext } from "../../integrations/kubernetes/contexts.ts";
import { type Entry, loadKubeconfig } from "../../integrations/kubernetes/kubeconfig.ts";

export function kubeconfigEntries(
  { name }: KubeContext,
  kubeconfig: string | null,
): Readonly<Record<"cluster" | "user", Entry | null>> {
  const loaded = loadKubeconfig({ kind: "kubeconfig", file: kubeconfig, context: name });
  const context = loaded.entry("context", name)?.written;
  return {
    cluster: loaded.entry("cluster", textAt(context, "cluster")),
    user: loaded.entry("user", textAt(context, "user")),
  };
}

/** Returns "" if the user has no token file. */
export const userTokenFile = (user: JsonObject): string =>
  textAt(user, "tokenFile") || textAt(user, "auth-provider", "config", "tokenFile");

/** Inlines files, because the pod has none of this machine's. A `tokenFile` wins over a `token`, as in kubectl. */
export function withFilesInline(entry: Entry | null): JsonObject {
  if (entry === null) return {};
  const read = (path: string): Buffer => readLimited(resolve(dirname(entry.file), path));
  const keys = Object.entries(entry.written).map(([key, value]): [string, Json] =>
    /^(certificate-authority|client-certificate|client-key)$/.test(key) && textAt(value) !== ""
      ? [`${key}-data`, read(textAt(value)).toString("base64")]
      : [key, value],
  );
  const tokenFile = userTokenFile(entry.written);
  if (tokenFile === "") return Object.fromEntries(keys);
  const others = keys.filter(([key]) => key !== "tokenFile" && key !== "auth-provider");
  return { ...Object.fromEntries(others), token: read(tokenFile).toString().trim() };
}
