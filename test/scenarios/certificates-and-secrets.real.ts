// Tests renewal, refresh and rotation on a real API server with the real CRDs and the demo's fake controllers.
import { after, before, test } from "node:test";
import { certManager, externalSecrets } from "../../demo/secrets/controllers.ts";
import { filesOfModule } from "../cluster/operator-crds.ts";
import { startTestCluster } from "../cluster/start.ts";
import type { TestCluster } from "../cluster/test-cluster.ts";
import { portalAdmin, portalStory } from "../support/real-portal.ts";
import type { Round } from "../support/secret-story.ts";

let cluster: TestCluster;

const round: Round = async (world) => {
  const { there, apply } = portalAdmin(cluster);
  const names = ["certificate/www", "externalsecret/database", "secret/www-tls"] as const;
  const [certificate, external, secret] = JSON.parse(await there("get", ...names, "-o", "json")).items;
  for (const [name, writes] of [
    [names[0], certManager(certificate, secret, world)],
    [names[1], externalSecrets(external, world)],
  ] as const) {
    if (writes?.secret) await apply([writes.secret]);
    if (writes)
      await there(
        "patch",
        name,
        "--subresource=status",
        "--type=merge",
        "-p",
        JSON.stringify({ status: writes.status }),
      );
  }
};

before(async () => {
  cluster = await startTestCluster();
});
after(async () => await cluster.stop());

test("the API server sees the person renew and refresh, and the account rotate", async (t) => {
  for (const [name, file] of [
    ["cert-manager", "deploy/crds/cert-manager.io_certificates.yaml"],
    ["external-secrets", "config/crds/bases/external-secrets.io_externalsecrets.yaml"],
  ] as const) {
    const definition = await filesOfModule(name, `github.com/${name}/${name}`, [file]);
    await portalAdmin(cluster).define(t, definition);
  }
  await portalStory(t, cluster, { round });
});
