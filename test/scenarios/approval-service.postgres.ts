// Tests the approval service on two replicas: one request per key, one statement, and the same public key.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callerRule } from "../../demo/caller.ts";
import { freshDatabase, sql } from "../postgres/fresh.ts";
import { startReplica } from "../postgres/replicas.ts";
import { callerAt } from "../support/caller.ts";
import { approve, cardOf, oneApproval } from "../support/chat.ts";
import { ben, startTestEnv } from "../support/test-env.ts";

const section = `approval-service:
  issuer: https://countersign.acme.example
  callers: [{ name: gateway, tokenEnv: TOKEN_GATEWAY, maxOpen: 2 }]
`;

test("replicas share a caller's keys, its limit and its statements", async (t) => {
  const url = await freshDatabase(t);
  const testEnv = await startTestEnv(t, {
    config: (text) => oneApproval(text).replace("  rules:\n", `  rules:\n${callerRule("groups: engineers")}`) + section,
  });
  const replicas = [await startReplica(testEnv, url, "data"), await startReplica(testEnv, url, "data2")];
  t.after(() => Promise.all(replicas.map(({ bot }) => bot.stop())));
  const callers = replicas.map(({ bot }) => callerAt(() => bot.port, "gateway"));
  const fourTimes = [...callers, ...callers];
  const same = await Promise.all(fourTimes.map((one) => one.ask({ parameters: { odd: "\0" } }, "same")));
  assert.deepEqual(same.map(({ status }) => status).sort(), [200, 200, 200, 201]);
  const others = await Promise.all(fourTimes.map((one) => one.ask()));
  assert.deepEqual(others.map(({ status }) => status).sort(), [201, 429, 429, 429]);
  const id = same[0]?.id ?? "";
  const waiting = Promise.all(callers.map((one) => one.decided(id)));
  await approve(testEnv, ben, await cardOf(testEnv, id));
  const [one, two] = await waiting;
  assert.deepEqual([one?.state, one?.statement], ["approved", two?.statement]);
  const [keys, again] = await Promise.all(callers.map((caller) => caller.send("GET", "/jwks.json")));
  assert.deepEqual([keys?.status, keys], [200, again]);
  assert.equal((await sql(url, "SELECT 1 FROM audit WHERE code = 'statement.issued'")).length, 1);
});
