// Lists Kubernetes objects, either whole or as the server-side table that kubectl prints.

import { at, isJsonObject, type Json, listAt, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { commandLabel, isCommandPod } from "../../core/kube/command-pods.ts";
import { apiVersionOf, collectionPath } from "../../core/kube/kube.ts";
import type { KubeList, KubeTable, ListQuery, TableQuery } from "../../core/ports/clusters.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import { secretOutline } from "./certificate.ts";
import { continueToken } from "./pages.ts";
import type { MaskSecrets } from "./write.ts";

const asTable = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";

/** Returns at most `limit` objects, and adds the apiVersion and kind that a list leaves out. */
export async function list(api: Api, query: ListQuery, maskSecrets: MaskSecrets): Promise<KubeList | Refusal> {
  const body = await api.get(collectionPath(query.kind, query.namespace), queryParams(query));
  if (isRefusal(body)) return body;
  const next = continueToken(body);
  const typeMeta = { apiVersion: apiVersionOf(query.kind), kind: query.kind.kind };
  const items = listAt(body ?? undefined, "items")
    .filter(isJsonObject)
    .filter((item) => query.forDisplay || !selectsWorkloadPods(query) || !isCommandPod(item));
  return {
    items: items.map((item) =>
      query.outline ? secretOutline(item, query.outline) : maskSecrets({ ...typeMeta, ...item }),
    ),
    resourceVersion: textAt(body ?? undefined, "metadata", "resourceVersion"),
    remaining: remainingCount(body),
    ...(next === "" ? {} : { next }),
  };
}

const selectsWorkloadPods = ({ kind, labelSelector = "" }: ListQuery): boolean =>
  kind.kind === "Pod" &&
  labelSelector !== "" &&
  ![commandLabel, "controller-uid", "job-name"].some((key) => labelSelector.includes(key));

/** Returns the columns and cells that the server prints, including custom resources' own columns. */
export async function table(api: Api, query: TableQuery, maskSecrets: MaskSecrets): Promise<KubeTable | Refusal> {
  const params = queryParams(query);
  if (query.withObjects) params.includeObject = "Object";
  if (query.name !== undefined) {
    params.fieldSelector = [query.fieldSelector, `metadata.name=${query.name}`].filter((part) => part).join(",");
  }
  const body = await api.get(collectionPath(query.kind, query.namespace), params, asTable);
  if (isRefusal(body)) return body;
  if (textAt(body ?? undefined, "kind") !== "Table") {
    return refuse(
      "cluster-rejects",
      `Cluster ${api.cluster} can't list ${query.kind.resource} as a table.`,
      `For a single object: \`/ops describe ${query.kind.singular}/NAME\``,
    );
  }
  const next = continueToken(body);
  const typeMeta = { apiVersion: apiVersionOf(query.kind), kind: query.kind.kind };
  const withObject = (row: Json) => ({ ...toRow(row), object: maskSecrets({ ...mapAt(row, "object"), ...typeMeta }) });
  return {
    columns: listAt(body ?? undefined, "columnDefinitions").map((column) => ({
      name: textAt(column, "name"),
      priority: numberAt(column, 0, "priority"),
    })),
    rows: listAt(body ?? undefined, "rows").map(query.withObjects ? withObject : toRow),
    ...(next === "" ? {} : { next }),
    remaining: remainingCount(body),
  };
}

function queryParams(query: ListQuery): Record<string, string> {
  const params: Record<string, string> = { limit: String(query.limit) };
  if (query.labelSelector !== undefined) params.labelSelector = query.labelSelector;
  if (query.fieldSelector !== undefined) params.fieldSelector = query.fieldSelector;
  if (query.from !== undefined) params.continue = query.from;
  return params;
}

/** With selectors, the server does not count the remaining objects, so this returns at least 1. */
function remainingCount(body: Json): number {
  if (continueToken(body) === "") return 0;
  return Math.max(1, numberAt(body, 1, "metadata", "remainingItemCount"));
}

function toRow(row: Json): KubeTable["rows"][number] {
  const object = at(row, "object");
  const namespace = textAt(object, "metadata", "namespace");
  return {
    namespace: namespace === "" ? null : namespace,
    name: textAt(object, "metadata", "name"),
    cells: listAt(row, "cells").map((cell) =>
      typeof cell === "string" ? cell : cell === null ? "" : JSON.stringify(cell),
    ),
  };
}
