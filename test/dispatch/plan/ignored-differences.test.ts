// Tests that a path under ignoreDifferences takes nothing else out of a plan.
import assert from "node:assert/strict";
import { test } from "node:test";
import { previewAll } from "../../../src/dispatch/plan/preview.ts";
import { change } from "../../approvals/risks/make.ts";

const pod = (...containers: object[]) => ({ apiVersion: "v1", kind: "Pod", spec: { containers } });
const app = (image: string, value?: string) => ({ name: "app", image, env: [{ name: "AT", ...(value && { value }) }] });
const added = { name: "added", image: "shell", securityContext: { privileged: true } };

test("a value that a webhook writes into a list hides no other change of that list", async () => {
  for (const old of ["old", undefined]) {
    const planned = change(old === undefined ? null : pod(app("app:1", old)), pod(added, app("app:2")));
    let runs = 0;
    const cluster = { preview: async () => pod(added, app("app:2", `run ${runs++}`)) };
    const config = {
      clusters: [{ name: planned.object.cluster, unstablePaths: ["spec.containers[app].env[AT].value"] }],
    };
    const context = { config, clusters: { get: () => cluster }, isApproved: false };
    assert.deepEqual(await previewAll(context as never, [planned]), [
      { ...planned, after: pod(added, app("app:2", old)) },
    ]);
  }
});
