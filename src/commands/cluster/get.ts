// `get`: lists objects in the API server's table format, as kubectl does.
// For Secrets it shows only what the server's table has, such as names and ages.

import type { Kind } from "../../core/kube/kube.ts";
import { readSelector } from "../../core/kube/label-selector.ts";
import { message, type Part } from "../../core/messages/message.ts";
import { phoneTable } from "../../core/messages/phone-table.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import {
  flag,
  onOff,
  optionalWord,
  parsedFlag,
  parsedListFlag,
  parsedWord,
  wholeNumber,
} from "../../core/verbs/params.ts";
import { rowLimit } from "../../core/verbs/row-limit.ts";
import { withKindChoices } from "../../kubernetes/kind-choices.ts";
import { checkNamespace, clusterFor, scopeIn } from "../../kubernetes/live/cluster-scope.ts";
import { readTable, type VisibleTable } from "./rights/visible-table.ts";
import { podLines, tableLayout } from "./workloads/table-layout.ts";

const limitParam = { usage: "N", summary: "how many rows at most; 100 by default", min: 1, max: 1000 };
const kindParam = { usage: "KIND[/NAME]", summary: "any kind the cluster knows, with kubectl's short names" };

interface KindName {
  readonly kind: string;
  readonly name: string | undefined;
}

interface Facts {
  readonly table: VisibleTable;
  /** What was listed, such as `deployments checkout on production in shop`. */
  readonly what: string;
}

export const get = defineRead({
  name: "get",
  usableBy: ["agents", "runbooks", "schedules"],
  shows: [],
  summary: "List objects of a kind",
  examples: [
    "get pods -n shop",
    "get deploy/checkout -n shop",
    "get nodes --cluster production",
    "get secrets -n shop",
    "get pods -l team=payments -A",
  ],
  params: {
    kind: parsedWord(kindParam, readKind),
    name: optionalWord({ usage: "NAME", summary: "one object" }),
    cluster: flag({ usage: "CLUSTER", summary: "which cluster" }),
    allNamespaces: onOff("in all namespaces; short: -A"),
    namespace: flag({ usage: "NAMESPACE", summary: "which namespace; all if left out" }),
    selector: parsedListFlag({ usage: "SELECTOR", summary: "labels, as app=checkout,tier!=cache" }, readSelector),
    wide: onOff("all columns"),
    limit: parsedFlag(limitParam, wholeNumber(limitParam)),
  },
  needs: ["clusters"],
  looksAt: async ({ clusters }, args) => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const kind = await cluster.kindOf(args.kind.kind);
    return isRefusal(kind)
      ? withKindChoices(kind, commandFormatter(args))
      : [scopeIn(cluster, chooseNamespace(kind, args))];
  },
  observe: async ({ clusters }, args, context): Promise<Facts | Refusal> => {
    const cluster = clusterFor(clusters, args.cluster);
    if (isRefusal(cluster)) return cluster;
    const kind = await cluster.kindOf(args.kind.kind);
    if (isRefusal(kind)) return withKindChoices(kind, commandFormatter(args));
    if (!kind.verbs.includes("list")) {
      return refuse(
        "wrong-kind",
        `${kind.resource} can't be listed: the API server does not support it.`,
        "Example: `/ops get pods`",
      );
    }
    const name = args.kind.name ?? args.name;
    const namespace = chooseNamespace(kind, args);
    const table = await readTable(cluster, {
      kind,
      namespace,
      limit: args.limit ?? rowLimit(context, 100),
      ...(name === undefined ? {} : { name }),
      ...(args.selector === undefined ? {} : { labelSelector: args.selector }),
    });
    if (isRefusal(table)) return table;
    const missing = table.rows.length === 0 && namespace !== null ? await checkNamespace(cluster, namespace) : null;
    const count = table.rows.length;
    const word = count === 1 ? kind.singular || kind.kind.toLowerCase() : kind.resource;
    const what = `${name === undefined ? word : `${word} ${name}`} on ${cluster.info.name}${formatNamespace(namespace)}${formatPartial(table)}`;
    return missing ?? { table, what };
  },
  answer: ({ table, what }, args, { isForProgram, isFiltered }) => {
    const notes: readonly Part[] =
      table.onlyIn === undefined ? [] : [{ kind: "small", text: [`You may list them only${formatPartial(table)}.`] }];
    if (table.rows.length === 0) {
      const emptyMessage = message(`No ${what}.`, [{ kind: "text", icon: "info", text: [`No ${what}.`] }, ...notes]);
      return args.name === undefined ? emptyMessage : { ...emptyMessage, isEmpty: true };
    }
    const showNamespace =
      (args.namespace === undefined || args.allNamespaces) && table.rows.some((row) => row.namespace !== null);
    const shown = table.columns
      .map((column, index) => ({ ...column, index }))
      .filter((column) => args.wide || column.priority === 0);
    const rows = table.rows.map((row) => [
      ...(showNamespace ? [row.namespace ?? ""] : []),
      ...shown.map((column) => row.cells[column.index] ?? ""),
    ]);
    const columns = [...(showNamespace ? ["NAMESPACE"] : []), ...shown.map((column) => column.name.toUpperCase())];
    const parts: Part[] = isForProgram
      ? [{ kind: "table", columns, rows }]
      : [
          ...(isFiltered ? [] : podLines(columns, rows)),
          phoneTable({ caption: what, columns, rows }, tableLayout(columns)),
        ];
    if (table.remaining > 0)
      parts.push({
        kind: "small",
        text: [`At least ${table.remaining} more. Filter with -n or -l, or raise --limit.`],
      });
    return { ...message(`${table.rows.length} ${what}`, [...parts, ...notes]), isCut: table.remaining > 0 };
  },
});

interface Place {
  readonly allNamespaces: boolean;
  readonly namespace?: string | undefined;
}

/** Formats the same command for another kind. */
function commandFormatter({
  kind: { name },
  ...args
}: Place & { readonly kind: KindName; readonly cluster?: string | undefined }) {
  const namespaceFlag = args.allNamespaces ? " -A" : args.namespace === undefined ? "" : ` -n ${args.namespace}`;
  const clusterFlag = args.cluster === undefined ? "" : ` --cluster ${args.cluster}`;
  return (kind: string) => `get ${kind}${name === undefined ? "" : `/${name}`}${namespaceFlag}${clusterFlag}`;
}

/** Returns null for all namespaces, and for cluster-scoped kinds. */
function chooseNamespace(kind: Kind, args: Place) {
  return kind.namespaced && !args.allNamespaces ? (args.namespace ?? null) : null;
}

function readKind(text: string): KindName | Refusal {
  const [kind = "", name, ...others] = text.split("/");
  if (kind.includes(","))
    return refuse(
      "bad-argument",
      `get takes one kind at a time, not “${text}”.`,
      `Type \`/ops get ${kind.split(",")[0]}\``,
    );
  if (kind.toLowerCase() === "all")
    return refuse("bad-argument", "get needs one kind, not “all”.", "For all workloads: `/ops status`");
  if (kind.includes(":") || others.length > 0 || name === "") {
    const short = text
      .replace(/^[^:]*:/, "")
      .split("/")
      .slice(-2)
      .join("/");
    return refuse(
      "bad-argument",
      `get takes KIND or KIND/NAME, not “${text}”.`,
      `Give namespace and cluster as flags: \`/ops get ${short || "pods"} -n NAMESPACE --cluster CLUSTER\``,
    );
  }
  return { kind, name };
}

function formatPartial({ onlyIn }: VisibleTable): string {
  if (onlyIn === undefined) return "";
  return ` in ${onlyIn.length > 3 ? `${onlyIn.length} namespaces` : onlyIn.join(", ")}`;
}

function formatNamespace(namespace: string | null): string {
  return namespace === null ? "" : ` in ${namespace}`;
}
