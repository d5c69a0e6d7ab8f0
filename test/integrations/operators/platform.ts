// A fake platform without idempotency, so that a second start is visible, and manifests for its operator.
import { stringify } from "yaml";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { manifestOf } from "../../../src/operator-kit/manifest.ts";
import type { Operator, Runtime } from "../../../src/operator-kit/operator.ts";
import { sampleOperator } from "../../../src/operator-kit/sample.ts";

export function platform() {
  const runs: { readonly key: string; readonly spec: JsonObject; runtime: Runtime }[] = [];
  const operator: Operator = {
    type: "export",
    specSchema: sampleOperator(Date.now).specSchema,
    async apply({ spec }, { key, isRepeat }) {
      const earlier = isRepeat ? runs.findIndex((run) => run.key === key) : -1;
      const runtime = spec.seconds === 0 ? (spec.failWith ? "failed" : "succeeded") : "running";
      return { kind: "started", handle: { run: earlier >= 0 ? earlier : runs.push({ key, spec, runtime }) - 1 } };
    },
    async query({ spec }, handle) {
      const { runtime = "failed" } = runs[Number(handle.run)] ?? {};
      return { kind: "observed", runtime, says: String(spec.failWith ?? ""), metadata: { rows: "42" } };
    },
    async remove(_resource, handle) {
      Object.assign(runs[Number(handle.run)] ?? {}, { runtime: "stopped" });
      return { kind: "accepted" };
    },
  };
  return { runs, operator };
}

export const operatorYaml = (name: string, specSchema = platform().operator.specSchema): string =>
  stringify(manifestOf({ name, operators: [{ type: "export", specSchema }] }));

export const resourceYaml = (name: string, spec: JsonObject, operator = "exports"): string =>
  stringify({ name, version: "v1beta", type: "resource", resource: { operator, type: "export", spec } });
