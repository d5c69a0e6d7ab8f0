// The configuration schema of a Trino or Presto coordinator, apart from its address.

import * as s from "../../core/config/settings.ts";
import { at, type Json } from "../../core/json/json.ts";
import type { Workers } from "../../core/ports/query-engine.ts";

const label = "[a-z0-9][a-z0-9.-]{0,252}";
const workload = s.kind({ type: "string", pattern: `^${label}/(statefulset|deployment)/${label}$` }, parseWorkers);
const userName = s.kind<string>({ type: "string", pattern: "^[!-~]{1,200}$" });

export const settings = s.object(
  "Its own settings.",
  ["workers"],
  {
    engine: s.choice(["trino", "presto"])("Which engine it is.", { default: "trino" }),
    workers: workload("The workload of its workers: NAMESPACE/statefulset/NAME or NAMESPACE/deployment/NAME.", {
      examples: ["data/statefulset/query-cluster"],
    }),
    user: userName("The bot's user there. With a token, it must be the token's user.", { default: "countersign" }),
    acceptableWait: s.duration("If a query is queued for longer, the cluster counts as too small.", { default: "1m" }),
  },
  { check: checkOneCluster },
);

export type Settings = s.ValueOf<typeof settings>;

function parseWorkers(written: Json): Workers {
  const [namespace = "", kind, name = ""] = String(written).split("/");
  return { namespace, resource: kind === "deployment" ? "deployments.apps" : "statefulsets.apps", name };
}

function checkOneCluster(server: Json): readonly s.Problem[] {
  const clusters = at(server, "clusters");
  if ([clusters ?? []].flat().length === 1) return [];
  const message = "Under clusters, name the one cluster in which its workers run.";
  return [{ path: clusters === undefined ? [] : ["clusters"], message }];
}
