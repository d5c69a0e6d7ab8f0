// Lists apps, sources and image automations with the columns and words of `argocd app list` and `flux get`.

import { at, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { fluxResources } from "../../../core/kube/flux-resources.ts";
import { appKinds, maxApps } from "../../../core/kube/gitops-app.ts";
import { type Message, message, type Part } from "../../../core/messages/message.ts";
import { phoneTable } from "../../../core/messages/phone-table.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { findCondition } from "../../../kubernetes/find-condition.ts";
import {
  fluxRow,
  isArgo,
  isSuspended,
  safeLine,
  shortRevision,
  syncsByItself,
} from "../../../kubernetes/gitops/app.ts";
import { argoSources } from "../../../kubernetes/gitops/argo-history.ts";
import { listIn } from "../../../kubernetes/live/cluster-scope.ts";
import { createLister } from "../../../kubernetes/live/list.ts";
import { policyKind } from "../../../kubernetes/live/places.ts";

const resourcesByKind: ReadonlyMap<string, readonly string[]> = new Map([
  ["argocd", [`${appKinds.argo.resource}.${appKinds.argo.group}`]],
  ["flux", fluxResources],
  ["sources", fluxResources.filter((resource) => resource.includes(".source."))],
  ["images", fluxResources.filter((resource) => resource.includes(".image."))],
  ...fluxResources.map((resource): [string, string[]] => [resource.split(".")[0] ?? "", [resource]]),
]);

export function readAppKind(text: string): string | Refusal {
  if (resourcesByKind.has(text)) return text;
  return refuse("bad-argument", `apps has no kind “${text}”.`, `Use one of ${[...resourcesByKind.keys()].join(", ")}.`);
}

export interface TableQuery {
  readonly kind: string;
  readonly namespace: string | null;
  readonly name: string | undefined;
  readonly selector: string | undefined;
  readonly notReady: boolean;
}

type Row = readonly string[];

export interface ToolTable {
  readonly query: TableQuery;
  readonly rows: readonly Row[];
  readonly gaps: readonly string[];
}

export async function readToolTable(
  checks: Ports["checks"],
  clusters: readonly Cluster[],
  query: TableQuery,
): Promise<ToolTable> {
  const resources = resourcesByKind.get(query.kind) ?? [];
  const lists = await Promise.all(
    clusters.flatMap((cluster) => resources.map((resource) => listRows({ checks, cluster }, resource, query))),
  );
  return { query, rows: lists.flatMap(({ rows }) => rows), gaps: [...new Set(lists.flatMap(({ gaps }) => gaps))] };
}

async function listRows(
  { checks, cluster }: { readonly checks: Ports["checks"]; readonly cluster: Cluster },
  resource: string,
  { namespace, name, selector, notReady }: TableQuery,
): Promise<Omit<ToolTable, "query">> {
  const kinds = await cluster.kinds();
  if (isRefusal(kinds)) return { rows: [], gaps: [kinds.message] };
  const kind = kinds.find((served) => `${served.resource}.${served.group}` === resource);
  if (kind === undefined) return { rows: [], gaps: [] };
  const [denied] = [resource, kind.resource, kind.singular, ...kind.shortNames].flatMap(
    (spelling) =>
      checks.denies("get", [listIn(cluster, namespace, policyKind(kind))], { kind: spelling }, "by-rule") ?? [],
  );
  if (denied !== undefined) return { rows: [], gaps: [`${resource}: ${denied}`] };
  const keep = (object: JsonObject) => ({ cells: isArgo(object) ? argoCells(object) : fluxCells(object) });
  const list = await createLister(cluster, namespace, { maxPages: maxApps / 500, keep });
  if (isRefusal(list)) return { rows: [], gaps: [list.message] };
  const { items, gaps } = await list(resource, selector === undefined ? {} : { labelSelector: selector });
  const rows = items
    .filter(({ ref }) => name === undefined || ref.name === name)
    .map(({ ref, object }) => [ref.name, ...listAt(object, "cells").map(String), ref.namespace ?? "", ref.cluster]);
  return { rows: notReady ? rows.filter(isProblem) : rows, gaps };
}

const argoColumns = ["STATUS", "HEALTH", "PROJECT", "SYNCPOLICY", "CONDITIONS", "REPO", "PATH", "TARGET"];
const fluxColumns = ["READY", "SUSPENDED", "REVISION", "MESSAGE", "KIND"];

const isProblem = ([, status, health]: Row): boolean =>
  status !== "True" && (status !== "Synced" || health !== "Healthy");

function argoCells(app: JsonObject): Row {
  const ofSources = (key: string) =>
    argoSources(app.spec)
      .map((source) => textAt(source, key))
      .join(", ");
  return [
    textAt(app, "status", "sync", "status") || "Unknown",
    textAt(app, "status", "health", "status") || "Unknown",
    textAt(app, "spec", "project"),
    syncsByItself(app) ? "Auto" : "Manual",
    listAt(app, "status", "conditions")
      .map((condition) => textAt(condition, "type"))
      .join(", "),
    ...["repoURL", "path", "targetRevision"].map(ofSources),
  ].map(safeLine);
}

function fluxCells(object: JsonObject): Row {
  const ready = findCondition(object, "Ready");
  // No controller reconciles these, so they have no conditions.
  const isStatic = /^(?:Alert|Provider)$/.test(textAt(object, "kind")) || at(object, "spec", "type") === "oci";
  return [
    textAt(ready, "status") || (isStatic ? "True" : "False"),
    isSuspended(object) ? "True" : "False",
    shortRevision(textAt(object, "status", "artifact", "revision")) || fluxRow(object).revision,
    shortRevision(textAt(ready, "message")),
    textAt(object, "kind"),
  ].map(safeLine);
}

export function toolTableMessage({ query, rows, gaps }: ToolTable): Message {
  const { kind, name, namespace, selector, notReady } = query;
  const what = kind === "argocd" ? "Argo CD applications" : `Flux ${kind === "flux" ? "objects" : kind}`;
  const filters = [
    name && `named ${name}`,
    selector && `with ${selector}`,
    namespace && `in ${namespace}`,
    notReady && "that are not ready",
  ];
  const title = `${[what, ...filters, gaps.length > 0 && "(incomplete)"].filter((text) => text).join(" ")}: ${rows.length || "none"}`;
  const columns = ["NAME", ...(kind === "argocd" ? argoColumns : fluxColumns), "NAMESPACE", "CLUSTER"];
  const table = phoneTable({ caption: title, columns, rows }, { verdict: ["READY", "STATUS", "HEALTH"], isProblem });
  return message(title, [
    { kind: "heading", text: title },
    ...gaps.map((gap): Part => ({ kind: "text", icon: "warn", text: [`Not read: ${gap}`] })),
    ...(rows.length === 0 ? [] : [table]),
  ]);
}
