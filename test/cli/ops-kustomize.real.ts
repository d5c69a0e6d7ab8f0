// Tests `-k` of `countersign ops` with the real kubectl. It needs no cluster.
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { test } from "node:test";
import { withManifests } from "../../src/cli/ops/manifests.ts";
import type { Terminal } from "../../src/cli/ops/terminal.ts";
import { splitLine } from "../../src/cli/ops/tool-line.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { programsFor } from "../cluster/build.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";

const kustomization = "namespace: shop\nconfigMapGenerator: [{ name: built, literals: [a=b] }]\n";

test("-k sends what kubectl renders, or says why it failed", async (t) => {
  const programs = await programsFor({ environment: process.env, say: (line) => t.diagnostic(line) }, ["kubectl"]);
  const env: NodeJS.ProcessEnv = { PATH: dirname(programs.get("kubectl") ?? ""), KUBECONFIG: "/dev/null" };
  const render = async (text: string) => {
    const folder = dirname(writeTemporaryFile(t, "kustomization.yaml", text));
    const read = await withManifests(splitLine(["kubectl", "apply", "-k", folder]), { env } as Terminal);
    return isRefusal(read) ? read.message : `${read.words.join(" ")} ${read.manifest}`;
  };

  assert.match(
    await render(kustomization),
    /^kubectl apply apiVersion: v1\n.*a: b.*name: built-\w+\n {2}namespace: shop/s,
  );
  assert.match(await render("resources: [missing.yaml]\n"), /kubectl kustomize \S+ failed: .*missing\.yaml/s);
});
