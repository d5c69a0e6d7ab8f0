// Tests the cloud sign-in against Debian's `docker-registry`. The fake API of ECR hands out that registry's password.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import type { ChartSource } from "../../../src/core/ports/chart-repositories.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { helmRepositories } from "../../../src/integrations/helm-repositories/index.ts";
import { configuredServers, openInstance } from "../../../src/integrations/system/open.ts";
import { storeChart } from "../../cluster/company/charts.ts";
import { openRealHelm } from "../../cluster/company/helm.ts";
import { startRegistry } from "../../cluster/company/registry.ts";
import { startFakeClouds } from "../../support/fake-clouds.ts";
import { useVariables } from "../../support/variables.ts";
import { configWith } from "../system/open-server.ts";

const helm = await openRealHelm({ after });
const archive = await helm.pack(storeChart("1.0.0"));

test("a real registry takes ECR's password, and its token service on another host gets none", async (t) => {
  const clouds = await startFakeClouds(t);
  useVariables(t, { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret" });
  const pulled = async (auth: "htpasswd" | "token") => {
    const { url, caFile, user, password, helmFlags } = await startRegistry(t, auth);
    await helm.run("push", archive, url, ...helmFlags);
    clouds.failWith([
      200,
      JSON.stringify({ authorizationData: [{ authorizationToken: btoa(`${user}:${password}`) }] }),
    ]);
    const entry = {
      url: "oci://111122223333.dkr.ecr.eu-west-1.amazonaws.com/charts",
      signIn: "aws",
      caFile,
      allowPrivateNetwork: true,
    };
    const [configured] = configuredServers(
      helmRepositories,
      configWith(`helm-repositories: ${JSON.stringify([entry])}`),
    );
    assert.ok(configured);
    const { port } = openInstance(
      helmRepositories,
      { ...configured, url: url.replace("oci:", "https:") },
      () => undefined,
    );
    const found = await (port as ChartSource).fetch({ name: "store", version: "1.0.0" }, null as never);
    return isRefusal(found) ? found.message : found?.bytes;
  };
  assert.deepEqual(await pulled("htpasswd"), readFileSync(archive));
  assert.match(String(await pulled("token")), /token service on another host/);
});
