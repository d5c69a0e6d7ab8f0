// Builds the workload that a row is tried on, and sums up its state.

import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import { parseQuantity } from "../../../src/kubernetes/quantity.ts";
import type { Row, WorkloadKind } from "./rows.ts";

export interface Target {
  readonly name: string;
  readonly kind: WorkloadKind;
}

export function workload({ name, kind }: Target, { tag = "v1", replicas = 2 as Json, more = {} } = {}): JsonObject {
  const containers = [{ name: "app", image: `registry.example/web:${tag}`, ...more }];
  const template = { metadata: { labels: { app: name } }, spec: { containers } };
  const ofKind = {
    Deployment: { replicas },
    StatefulSet: { replicas },
    DaemonSet: {},
    Rollout: { replicas, strategy: { canary: {} } },
  };
  return {
    apiVersion: kind === "Rollout" ? "argoproj.io/v1alpha1" : "apps/v1",
    kind,
    metadata: { name, namespace: "shop" },
    spec: { ...ofKind[kind], selector: { matchLabels: { app: name } }, template },
  };
}

export function stateIn(object: Json | undefined): string {
  const container = at(object, "spec", "template", "spec", "containers", 0);
  const replicas = at(object, "spec", "replicas");
  const variables = listAt(container, "env").flatMap((one) =>
    at(one, "name") === "LOG_LEVEL" ? textAt(one, "value") : [],
  );
  const amounts = ["requests", "limits"].flatMap((bound) =>
    Object.entries(mapAt(container, "resources", bound))
      .map(([name, amount]) => `${bound}.${name}=${parseQuantity(String(amount))}`)
      .toSorted(),
  );
  return [
    /:(v\d)/.exec(textAt(container, "image"))?.[1],
    ...(replicas === undefined ? [] : [`x${replicas}`]),
    ...variables,
    ...amounts,
  ].join(" ");
}

/** A DaemonSet has no replicas, and a Rollout takes no strategic patch. */
export const rowFor = (row: Row, kind: WorkloadKind): Row & Pick<Target, "kind"> => ({
  ...row,
  kind,
  command: kind === "Rollout" && row.forCustomKinds ? `${row.command} ${row.forCustomKinds}` : row.command,
  gives: kind === "DaemonSet" ? row.gives.replace(" x2", "") : row.gives,
});

/** How a command names the row's target in its namespace. */
export const targetOf = ({ name, kind, beside }: Row & Target): string =>
  beside?.isTarget === true ? name : `${kind.toLowerCase()}/${name}`;
