// Tests the stream of a terminal in a pod against the sample cluster: keys, size, pausing and its ends.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Duplex } from "node:stream";
import { after, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Agent } from "undici";
import { startSampleCluster } from "../../../demo/cluster/cluster.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { Api, defaultTiming } from "../../../src/integrations/kubernetes/api.ts";
import { joinOutput } from "../../../src/integrations/kubernetes/exec/join-output.ts";
import { startTerminal } from "../../../src/integrations/kubernetes/exec/terminal.ts";
import { ClusterHttp } from "../../../src/integrations/kubernetes/request.ts";
import { pause } from "../../support/pause.ts";

const containers = [{ name: "app", image: "registry.example/app:1" }];
const cluster = await startSampleCluster({
  tokens: { bot: { user: "bot", groups: ["system:masters"] } },
  seed: [{ apiVersion: "v1", kind: "Pod", metadata: { name: "cart-0", namespace: "default" }, spec: { containers } }],
});
const agent = new Agent();
after(() => Promise.all([agent.destroy(), cluster.stop()]));

const authorized = { headers: { authorization: "Bearer bot" }, dispatcher: () => agent, reject: () => true };
const connection = { origin: cluster.url, prefix: "", signsInBy: null, authorize: async () => authorized };
const asBot = new Api("dev", new ClusterHttp(connection as never, systemClock, "test"), defaultTiming);
const kind = { group: "", version: "v1", kind: "Pod", resource: "pods", singular: "pod" };
const pod = { cluster: "dev", namespace: "default", name: "cart-0", kind };

async function until(isTrue) {
  while (!isTrue()) await pause(5);
}

async function open(api = asBot) {
  const chunks = [];
  const terminal = await startTerminal({ api, clock: systemClock, random: randomBytes }, {
    pod,
    container: "app",
    command: ["sh"],
    shellId: "sh-4k7m2qx",
    size: { columns: 100, rows: 30 },
    deadlineMs: 60_000,
    checkBeforeSend: async () => null,
    onOutput: (bytes) => chunks.push(Buffer.from(bytes)),
  } as never);
  const output = () => Buffer.concat(chunks);
  return { terminal, output, shows: (text) => until(() => output().includes(text)) };
}

test("keys and sizes reach the process, and its exit code comes back", async () => {
  const { terminal, shows } = await open();
  terminal.resume();
  terminal.write(Buffer.from("stty size\r"));
  await shows("30 100\r\n");

  terminal.resize({ columns: 61, rows: 17 });
  terminal.write(Buffer.from("stty size\r"));
  await shows("17 61\r\n");

  terminal.write(Buffer.from("exit 3\r"));
  assert.deepEqual(await terminal.ended, { kind: "exited", exitCode: 3 });
});

test("no output comes before resume or during a pause, and none is lost", async () => {
  const { terminal, output } = await open();
  const shell = cluster.execs.shells.at(-1);
  const roundTrip = async (key) => {
    terminal.write(Buffer.from(key));
    await until(() => shell.typed.endsWith(key));
    await pause(20);
  };
  await roundTrip("a");
  assert.equal(output().length, 0);

  terminal.resume();
  await until(() => output().includes("/ $ a"));
  terminal.pause();
  const bytes = randomBytes(3_000_000);
  const printed = shell.print(bytes);
  await roundTrip("\0");
  assert.equal(`${output()}`, "/ $ a");

  terminal.resume();
  await printed;
  terminal.write(Buffer.from("\x7f\x04"));
  await terminal.ended;
  assert.ok(output().includes(bytes));
});

test("the output of one turn is passed on together, in order, when that turn ends", async () => {
  const passed = [];
  const output = joinOutput((bytes) => passed.push(Buffer.from(bytes)));
  const pieces = [1, 4_000, 60_000, 4_000, 70_000, 2, 3].map((length) => randomBytes(length));
  for (const piece of pieces) output.add(piece);

  await nextTurn();
  assert.deepEqual(
    passed.map(({ length }) => length),
    [64_001, 4_000, 70_000, 5],
  );
  assert.ok(Buffer.concat(passed).equals(Buffer.concat(pieces)));
});

test("output that arrives together with the end is passed on before it", async () => {
  const socket = new Duplex({ read() {}, write: (_bytes, _encoding, done) => done() });
  const upgraded = { kind: "upgraded", socket, header: () => "v4.channel.k8s.io" };
  const { terminal, output } = await open({ specs: asBot.specs, upgrade: async () => upgraded });
  terminal.resume();

  const [stdout, close] = [Buffer.from("\x82\x04\x01bye", "latin1"), Buffer.of(0x88, 0)];
  socket.push(Buffer.concat([stdout, close]));
  await terminal.ended;
  assert.equal(`${output()}`, "bye");
});

test("closing a paused stream ends it at both sides, and ends a wait for room", async () => {
  const { terminal } = await open();
  while (terminal.write(Buffer.alloc(2 ** 20)));
  const drained = terminal.drained();

  terminal.close("The grant has ended.");
  await drained;
  assert.deepEqual(await terminal.ended, { kind: "lost", why: "The grant has ended." });
  await until(() => cluster.execs.openStreams === 0);
});

test("the call is the person's, and names the shell", async () => {
  const { terminal } = await open(asBot.as({ user: "acme:ana", uid: null, groups: ["acme:shop"], extra: {} }));
  assert.equal(terminal.kind, "refused");
  const { impersonated } = cluster.requests().at(-1);
  assert.deepEqual(impersonated.extra, { "countersign.dev/request": ["sh-4k7m2qx"] });
});
