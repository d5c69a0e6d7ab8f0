// Tests a watch whose creator has Kubernetes' role `view`, which lacks Argo Rollouts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { migrated, rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { startLinkedTestEnv } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana } from "../support/test-env.ts";
import { toldIn, waitUntilTold } from "../support/watched-changes.ts";
import { typeIn, withWatches } from "../support/watches.ts";

const watching = (channel: string, namespace: string) => ({
  channel,
  watch: [{ namespace, topics: ["outside-changes"] }],
});

test("Guarantee (watches): A watch posts no change of a Rollout that its creator may not read, also beside a configured watch", async (t) => {
  const channels = [watching("#shop", "data"), watching("#payments", "shop")];
  const env = await startLinkedTestEnv(t, { config: (text) => withWatches(text, { channels }), rbac: [] });
  const { objects } = env.cluster;
  for (const one of [rolloutDefinition, ...migrated("ranking", { deployment: "template", namespace: "shop" })])
    objects.put(one);
  await env.startBot({ pace: noRateLimit });
  await env.idle();
  assert.match(await typeIn(env, "#shop", ana, "watch shop outside changes"), /may not read Argo Rollouts/);
  const scale = (kind: string, name: string) =>
    objects.edit({ kind, namespace: "shop", name }, { spec: { replicas: 5 } }, "kubectl");
  scale("Rollout", "ranking");
  await waitUntilTold(env, "#payments", /Rollout ranking/);
  scale("Deployment", "search");
  await waitUntilTold(env, "#shop", /Deployment search/);
  assert.deepEqual(toldIn(env, "#shop", /ranking/), []);
});
