// Tests that the requester is told which source is hanging, and then gets the answer.
import assert from "node:assert/strict";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { after, test } from "node:test";
import { sendCommand } from "../support/chat.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana } from "../support/test-env.ts";

const held: Socket[] = [];
const server = createServer((socket) => held.push(socket.on("error", () => {}).resume()));
await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
after(() => server.close());
const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
const systems = ["prometheus", "alertmanager", "loki", "jaeger"];
const sections = systems.map((name) => `${name}: [{ url: "${url}", allowPrivateNetwork: true, clusters: production }]`);
const rule = `{ name: sources, when: { system: [${systems.join(", ")}], actions: read }, allow: true }`;
const testEnv = await sharedTestEnv({
  config: (text) => `${text.replace("  rules:\n", `  rules:\n    - ${rule}\n`)}\n${sections.join("\n")}\n`,
});
await testEnv.startBot();

const seen = new Set<string>();

async function nextLine(): Promise<string> {
  const line = await testEnv.slack.waitForMessage(
    ({ text, ts }) => text.startsWith("Still waiting") && !seen.has(ts),
    60_000,
  );
  seen.add(line.ts);
  assert.equal(line.ephemeralTo, ana);
  for (const socket of held.splice(0)) socket.destroy();
  return line.text;
}

for (const [text, source] of [
  ["metrics up", "Prometheus"],
  ["alerts", "Alertmanager"],
  ["search timeout checkout", "Loki"],
  ["traces checkout", "Jaeger"],
  ["diagnose cart", "Prometheus"],
] as const)
  test(`${text} says that it waits for ${source}, and then what came of it`, async () => {
    const [line, answer] = await Promise.all([nextLine(), sendCommand(testEnv, ana, text)]);
    assert.match(line, new RegExp(source));
    assert.match(answer, new RegExp(`${source} (cannot be asked|did not answer)`));
  });

test("a mention hears it too", async () => {
  await testEnv.slack.as(ana).say("#general", `<@${testEnv.slack.botUser}> alerts`);
  assert.equal(await nextLine(), "Still waiting for an answer from Alertmanager.");
});
