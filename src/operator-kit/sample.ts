// A sample operator that pretends to export a table.
// A run's handle holds all of its state, except whether it was stopped.
import { at, numberAt, textAt } from "../core/json/json.ts";
import type { Adapter } from "./adapter.ts";
import type { Operator } from "./operator.ts";

const specSchema = {
  $schema: "https://json-schema.org/draft/2020-12/schema",
  type: "object",
  additionalProperties: false,
  required: ["table"],
  properties: {
    table: { type: "string", pattern: "^[a-z_]+\\.[a-z_]+$", description: "What to export, such as shop.orders" },
    format: { enum: ["parquet", "csv"], default: "parquet", description: "Of the files" },
    seconds: { type: "integer", minimum: 0, maximum: 86_400, default: 5, description: "How long the run takes" },
    failWith: { type: "string", nullable: true, description: "Makes the run fail with these words" },
  },
};

export function sampleOperator(now: () => number): Operator {
  const stopped = new Set<string>();
  return {
    type: "export",
    specSchema,
    // The key is the run's id, so a repeat finds the same run.
    apply: async ({ spec }, { key, startedAt }) => ({
      kind: "started",
      handle: { runId: key, endsAt: startedAt + 1_000 * numberAt(spec, 5, "seconds") },
    }),
    async query({ spec }, handle) {
      const metadata = { runId: textAt(handle, "runId") };
      if (stopped.has(metadata.runId)) return { kind: "observed", runtime: "stopped", metadata };
      if (now() < numberAt(handle, 0, "endsAt")) return { kind: "observed", runtime: "running", metadata };
      const message = at(spec, "failWith");
      if (typeof message === "string") return { kind: "observed", runtime: "failed", says: message, metadata };
      const file = `${textAt(spec, "table")}.${textAt(spec, "format") || "parquet"}`;
      return { kind: "observed", runtime: "succeeded", metadata: { ...metadata, file } };
    },
    async remove(_resource, handle) {
      stopped.add(textAt(handle, "runId"));
      return { kind: "accepted" };
    },
  };
}

export const sampleAdapter = (now: () => number): Adapter => ({
  name: "sample",
  title: "A sample that pretends to export tables",
  type: "export",
  specSchema,
  variables: {},
  open: () => sampleOperator(now),
});
