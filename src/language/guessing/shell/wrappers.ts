// Takes off what a runbook puts around a command: a prompt, `sudo`, `watch`, an assignment, or `cat FILE |`.

import { greater, less, tool } from "./syntax.ts";

export interface Unwrapped {
  readonly text: string;
  readonly leftOut: readonly string[];
}

const toolStart = new RegExp(`^${tool}`, "i");

/** Other spellings of the same command. */
const spellings: readonly (readonly [RegExp, string])[] = [
  [new RegExp(`^(?:[$%❯➜]|${greater}|/[\\w-]+)\\s+`), ""],
  [/^(?:(?:microk8s|k[03]s|minikube)[ .]kubectl(?: --(?= ))?|kubectl\.exe|kubecolor|\$\{?KUBECTL\}?)(?=\s)/, "kubectl"],
  [/^(?:\.|(?:\/[\w.-]+)+)\/(?=(?:kubectl|helm|flux|argocd)\s)/, ""],
  [/^kubectl-argo-rollouts(?=\s)/, "kubectl argo rollouts"],
  // It may name another cluster, so it is treated as the flag is.
  [new RegExp(`^KUBECONFIG=(\\S+)\\s+(${tool})`), "$2 --kubeconfig=$1"],
  [new RegExp(`^cat\\s+(${less}{2}\\s?\\S+)\\s*\\|\\s*(${tool}[^\\n]*)`), "$2 $1"],
  [new RegExp(`^cat\\s+([^\\s|]+)\\s*\\|\\s*(${tool}.*)$`, "s"), "$2 &lt; $1"],
];

const watch = /watch(?:\s+(?:-[a-z]*n\s*|--interval[ =])[\d.]+|\s+--?[a-z-]+)*/.source;

const wrappers: readonly RegExp[] = [
  new RegExp(`^(?<around>${watch})\\s+["'“‘](?<inner>.*)["'”’]$`, "s"),
  // `watch flux --for 1h` is the bot's own command about a namespace.
  new RegExp(`^(?<around>${watch})\\s+(?!\\w+\\s+(?:--)?(?:until|for|topics|selector|cluster)\\b)(?<inner>.*)$`, "s"),
  /^(?<around>sudo(?: -E)?|time|timeout \d+[sm]?)\s+(?<inner>.*)$/s,
  // The program makes the manifest that kubectl reads.
  /^(?<around>(?:kustomize|envsubst|sed|curl)\s[^\n]*\|)\s*(?<inner>[^|]*\s(?:-f|--filename)[ =]?-(?:\s[^|]*)?)$/,
  /^(?<around>(?:export )?\w+=)"?\$\((?<inner>(?:[^()]|\([^()]*\))*)\)"?$/s,
];

/** Returns null unless a command of one of the tools is inside. */
export function unwrap(text: string, leftOut: readonly string[] = []): Unwrapped | null {
  if (toolStart.test(text)) return { text, leftOut };
  const spelling = spellings.find(([pattern]) => pattern.test(text));
  if (spelling !== undefined) return unwrap(text.replace(...spelling), leftOut);
  const { around, inner } = wrappers.map((pattern) => pattern.exec(text)).find((found) => found)?.groups ?? {};
  return around === undefined || inner === undefined ? null : unwrap(inner.trim(), [...leftOut, around]);
}
