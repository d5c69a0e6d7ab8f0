// Resolves the kinds and names of a `get` into the lists and single objects to read, in kubectl's order.

import { examplePart } from "../../../core/hint.ts";
import type { Kind } from "../../../core/kube/kube.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse, refuseValue } from "../../../core/refusal.ts";
import { withKindChoices } from "../../../kubernetes/kind-choices.ts";
import { type GetArgs, isTable, printsLabels } from "./params.ts";

interface Typed {
  /** The kind as it was typed, or the plural of a category's member. */
  readonly word: string;
  readonly name: string | undefined;
}

export interface Wanted extends Typed {
  readonly kind: Kind;
  /** null for all namespaces, and for cluster-scoped kinds. */
  readonly namespace: string | null;
}

/** Each costs at least one call. */
const maxWanted = 50;

const refuseTooMany = (): Refusal =>
  refuse("too-long", `get takes up to ${maxWanted} kinds and names.`, "Name fewer, or select them with -l.");

export async function resolveWanted(cluster: Cluster, args: GetArgs): Promise<readonly Wanted[] | Refusal> {
  if (printsLabels(args) && !isTable(args))
    return refuse(
      "bad-value",
      `--show-labels and -L don't work with -o ${args.output?.format}.`,
      "Leave one of them out.",
    );
  const typed = pairUp(args);
  if (isRefusal(typed)) return typed;
  const wanted: Wanted[] = [];
  for (const { word, name } of typed) {
    const found = await cluster.kindOf(word);
    const mayBeCategory = isRefusal(found) && found.code === "no-such-kind" && name === undefined;
    const category = mayBeCategory ? await cluster.kindsInCategory(word.toLowerCase()) : [];
    if (isRefusal(found) && category.length === 0)
      return withKindChoices(found, (full) => commandWith(args, word, full));
    for (const kind of isRefusal(found) ? category : [found]) {
      const namespace = kind.namespaced && !args.allNamespaces ? (args.namespace ?? null) : null;
      if (!wanted.some((other) => other.kind === kind && other.name === name))
        wanted.push({ word: isRefusal(found) ? kind.resource : word, name, kind, namespace });
    }
  }
  const unlisted = wanted.find(({ kind }) => !kind.verbs.includes("list"))?.kind.resource;
  if (unlisted === undefined) return wanted.length > maxWanted ? refuseTooMany() : wanted;
  return refuse(
    "wrong-kind",
    `${unlisted} can't be listed: the API server does not support it.`,
    examplePart("get pods"),
  );
}

/** `deploy,svc a,b` is each kind with each name. `deploy/a svc/b` is those two. */
function pairUp(args: GetArgs): readonly Typed[] | Refusal {
  const [kinds, names] = [args.kind.split(","), args.name?.split(",")];
  if (kinds.length * (names?.length ?? 1) > maxWanted) return refuseTooMany();
  const pairs = args.kind.includes("/")
    ? [...kinds, ...(names ?? [])].map((item) => ({
        word: item.replace(/\/.*/, ""),
        name: item.replace(/^[^/]*\/?/, ""),
      }))
    : kinds.flatMap((word) => (names ?? [undefined]).map((name) => ({ word, name })));
  if (pairs.every(({ name }) => name === undefined || !/^\.{0,2}$|[/%=\\]/.test(name))) return pairs;
  return refuseValue(
    [args.kind, args.name].join(" ").trim(),
    `get can't read “${[args.kind, args.name].join(" ").trim()}” as kinds and names.`,
    "Write `/ops get pods cart-0,cart-1 -n shop` or `/ops get deploy/checkout,svc/payments -n shop`",
  );
}

/** Lists the same objects, with the full name of one kind. */
function commandWith(args: GetArgs, word: string, full: string): string {
  const kinds = args.kind.replaceAll(/(?<=^|,)[^,/]+/g, (typed) => (typed === word ? full : typed));
  const namespaceFlag = args.allNamespaces ? " -A" : args.namespace === undefined ? "" : ` -n ${args.namespace}`;
  const clusterFlag = args.cluster === undefined ? "" : ` --cluster ${args.cluster}`;
  return `get ${kinds}${args.name === undefined ? "" : ` ${args.name}`}${namespaceFlag}${clusterFlag}`;
}

/** As in `deployment.apps/checkout`. */
export const kindPrefix = ({ kind, group }: Kind): string => `${kind.toLowerCase()}${group && `.${group}`}/`;
