// Tests that `doctor` asks for a public cluster address when only pods can reach the bot's own.
import assert from "node:assert/strict";
import { test } from "node:test";
import { checkPublicServers } from "../../src/cli/doctor/public-servers.ts";

const lookedAt = (access: object, more: object, credential = "token") =>
  checkPublicServers({
    config: { clusters: [{ name: "production", access, ...more }], access: { roles: [{ credentials: [credential] }] } },
  } as never);

test("in a pod's cluster that grants by token it is asked for, and nowhere else", async () => {
  const [asked] = await lookedAt({ kind: "in-cluster" }, {});
  assert.match(JSON.stringify(asked), /fail.*clusters\[\]\.publicServer\.url for production/);
  const [given] = await lookedAt({ kind: "in-cluster" }, { publicServer: { url: "https://api.example.com" } });
  assert.match(JSON.stringify(given), /ok.*https:\/\/api\.example\.com/);
  assert.deepEqual(await lookedAt({ kind: "kubeconfig", file: null, context: null }, {}), []);
  assert.deepEqual(await lookedAt({ kind: "in-cluster" }, {}, "binding"), []);
});
