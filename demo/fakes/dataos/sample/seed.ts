// The initial resources of the fake DataOS: a failed, a running and a paused workflow, and a small cluster.
import type { JsonObject } from "../../../../src/core/json/json.ts";

const job = (name: string, title: string, dependencies: readonly string[] = []): JsonObject => ({
  name,
  title,
  ...(dependencies.length > 0 && { dependencies }),
  spec: {
    stack: "flare:6.0",
    compute: "runnable-default",
    stackSpec: { job: { inputs: [{ dataset: "dataos://lakehouse:shop/orders" }] } },
  },
});

const resource = (type: string, name: string, owner: string, section: JsonObject): JsonObject => ({
  name,
  version: "v1",
  type,
  owner,
  [type]: section,
});

const berlin = (cron: string) => ({ cron, timezone: "Europe/Berlin" });

/** Each with its workspace and the state of its last run. */
export const seed: readonly (readonly [workspace: string, resource: JsonObject, run?: string])[] = [
  [
    "public",
    resource("workflow", "orders-nightly", "anaexample", {
      schedule: { ...berlin("0 2 * * *"), concurrencyPolicy: "Forbid" },
      dag: [job("ingest", "Read the orders"), job("enrich", "Join the customers", ["ingest"])],
    }),
    "failed",
  ],
  [
    "public",
    resource("workflow", "clicks-stream", "benexample", { dag: [job("consume", "Read the clicks")] }),
    "running",
  ],
  [
    "public",
    resource("workflow", "churn-features", "benexample", {
      schedule: berlin("0 5 * * 1"),
      dag: [job("build", "Build the features")],
    }),
    "paused",
  ],
  [
    "public",
    resource("cluster", "minerva", "anaexample", {
      compute: "query-default",
      maintenance: {
        scalingCrons: [
          { ...berlin("0 7 * * 1-5"), replicas: 2 },
          { ...berlin("0 20 * * 1-5"), replicas: 1 },
        ],
      },
      minerva: {
        replicas: 2,
        resources: { requests: { cpu: "2000m", memory: "8Gi" } },
        depots: [{ address: "dataos://lakehouse:default" }],
      },
    }),
  ],
  [
    "public",
    resource("secret", "warehouse", "anaexample", {
      type: "key-value",
      acl: "r",
      data: { login: "sample-login-value" },
    }),
  ],
  ["", resource("depot", "lakehouse", "benexample", { type: "S3", external: true, spec: { bucket: "acme-lake" } })],
];

export const failedLog = [
  "INFO  Reading dataos://lakehouse:shop/customers",
  "ERROR Job aborted: the table shop.customers is locked by a compaction",
].join("\n");
