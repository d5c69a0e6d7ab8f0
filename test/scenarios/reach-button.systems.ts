// Tests the button of `reach`: it is an ordinary `exec` request, and its script tells an open port from a closed one.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import { approve, cardOf, messageText, requestIn, sendCommand } from "../support/chat.ts";
import { pressLabel } from "../support/incidents.ts";
import { withFreeCommands } from "../support/pod-commands.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, ben } from "../support/test-env.ts";

const rules = [
  { name: "reads", when: { actions: ["read", "own"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
];
const testEnv = await sharedTestEnv({ config: withFreeCommands(rules) });
const { slack, cluster } = testEnv;
await testEnv.startBot();

test("the button requests a command that runs once it is approved, and exits with 0 only if it connects", async (t) => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const { port } = server.address();
  await sendCommand(testEnv, ana, `reach payments 127.0.0.1:${port}`);
  await pressLabel(testEnv, ana, slack.ephemerals(ana).at(-1), "Try it from the pod");
  const answer = await slack.waitUntil(() => slack.ephemerals(ana)[1], "the button's answer", 60_000);
  const card = await cardOf(testEnv, requestIn(messageText(answer)));
  assert.deepEqual(cluster.execs.runs, []);
  await approve(testEnv, ben, card);
  const { command } = await slack.waitUntil(() => cluster.execs.runs[0], "the command", 60_000);

  const run = () => spawnSync(command[0], command.slice(1), { encoding: "utf8" });
  const open = run();
  assert.deepEqual([open.status, open.stdout], [0, "connected\n"]);
  await once(server.close(), "close");
  const closed = run();
  assert.deepEqual([closed.status, closed.stdout], [1, ""]);
});
