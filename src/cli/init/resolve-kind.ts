// Finds the kinds that the admin names, by the cluster's discovery or else by their spelling.

import { canonicalKind } from "../../approvals/lint/kinds.ts";
import { type Kind, resourceName, singularOf } from "../../core/kube/kube.ts";
import { isBuiltInGroup } from "../../core/policy/built-in-groups.ts";
import { isRefusal } from "../../core/refusal.ts";
import { visible } from "../../core/text/visible.ts";
import { matchingKinds } from "../../integrations/kubernetes/match-kinds.ts";
import { surveyKinds } from "../../integrations/kubernetes/survey/survey.ts";
import { comparedResources } from "../../kubernetes/added-kinds.ts";
import { UsageError } from "../args.ts";
import { surveyOptions } from "./contexts.ts";
import { appKinds, type OpenedKind } from "./kind-rules.ts";
import type { InitContext } from "./run.ts";

export async function resolveKinds(
  { draft, questions, kubeconfig, shell }: InitContext,
  cluster: string,
  words: readonly string[],
): Promise<readonly OpenedKind[]> {
  const context = draft.knownClusters.get(cluster)?.admin?.context;
  const login = { env: shell.env, hasTerminal: questions.isInteractive };
  const served = context === undefined ? [] : await surveyKinds(surveyOptions({ name: context }, login, kubeconfig));
  if (isRefusal(served)) throw new UsageError(served.message);

  const kinds = words.map((word) => findServed(served, word) ?? readSpelling(word.toLowerCase(), cluster));
  return [...new Map(kinds.map((kind) => [kind.resource, kind])).values()];
}

function findServed(served: readonly Kind[], word: string): OpenedKind | null {
  const found = matchingKinds(served, word);
  const [kind] = found;
  if (kind === undefined) return null;
  if (found.length > 1 && !isBuiltInGroup(kind.group))
    throw new UsageError(
      `“${word}” can mean ${found.map((one) => resourceName({ kind: one })).join(" or ")}. Name one.`,
    );
  if (!kind.verbs.includes("patch")) throw new UsageError(`The cluster lets nobody apply ${resourceName({ kind })}.`);

  const singular = kind.singular || kind.kind.toLowerCase();
  return {
    resource: resourceName({ kind }),
    kind: kind.group === "" ? singular : `${singular}.${kind.group}`,
    isNamespaced: kind.namespaced,
  };
}

/** For a cluster that does not answer, and for a kind whose definition is in the same manifest. */
function readSpelling(word: string, cluster: string): OpenedKind {
  const known = [...appKinds.map(({ resource }) => resource), ...Object.values(comparedResources).flat()];
  const builtIn = known.find((one) => [one, singularOf(one)].includes(word) || singularOf(one) === canonicalKind(word));
  if (builtIn !== undefined)
    return { resource: builtIn, kind: singularOf(builtIn), isNamespaced: !comparedResources.cluster.includes(builtIn) };

  const [, name, group] = /^([a-z][a-z0-9-]*)\.([a-z0-9-]+(?:\.[a-z0-9-]+)*)$/.exec(word) ?? [];
  if (name === undefined)
    throw new UsageError(
      `init finds no kind “${visible(word)}” in ${cluster}. Write it as in kubectl api-resources, with its group, such as certificates.cert-manager.io.`,
    );
  const resource = `${pluralOf(name)}.${group}`;
  // A ClusterRoleBinding also serves a cluster-scoped kind.
  return { resource, kind: singularOf(resource), isNamespaced: true };
}

function pluralOf(name: string): string {
  if (name.endsWith("ss")) return `${name}es`;
  return name.endsWith("s") ? name : `${name.replace(/(?<![aeiou])y$/, "ie")}s`;
}
