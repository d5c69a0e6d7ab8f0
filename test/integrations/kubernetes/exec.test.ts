// Tests the stream of a command in a pod against the sample cluster: its bytes, its ends, and that it is sent once.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { after, test } from "node:test";
import { Agent } from "undici";
import { startSampleCluster } from "../../../demo/cluster/cluster.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { podCommandEffect } from "../../../src/features/exec/effect.ts";
import { Api, defaultTiming } from "../../../src/integrations/kubernetes/api.ts";
import { startExec } from "../../../src/integrations/kubernetes/exec/start.ts";
import { ClusterHttp } from "../../../src/integrations/kubernetes/request.ts";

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
const pod = { cluster: "dev", namespace: "default", name: "cart-0", uid: "first", kind };
const execCalls = () => cluster.requests().filter(({ path }) => path.endsWith("/exec"));

async function exec(command: readonly string[], { api = asBot, input = "" } = {}) {
  const output = { stdout: [] as Uint8Array[], stderr: [] as Uint8Array[] };
  const call = { pod, container: "app", command, hasInput: input !== "", requestId: "r-4k7m2qx", deadlineMs: 60_000 };
  const onOutput = (bytes: Uint8Array, stream: "stdout" | "stderr") => output[stream].push(Buffer.from(bytes));
  const deps = { api, clock: systemClock, random: randomBytes };
  const start = await startExec(deps, { ...call, onOutput, checkBeforeSend: async () => null } as never);
  if (start.kind === "started" && input !== "") start.sendInput(input);
  const end = start.kind === "started" ? await start.ended : start;
  return { end, stdout: Buffer.concat(output.stdout), stderr: Buffer.concat(output.stderr) };
}

test("binary output arrives unchanged on its own channel, with the exit code", async () => {
  const stdout = randomBytes(300_000);
  cluster.execs.play = () => ({ stdout, stderr: "ü", end: 137 });
  assert.deepEqual(await exec(["dump"]), { end: { kind: "exited", exitCode: 137 }, stdout, stderr: Buffer.from("ü") });
  cluster.execs.play = undefined;
});

test("a script is the command's standard input, which is then closed", async () => {
  const { end, stdout } = await exec(["sh"], { input: "echo a\nexit 4\n" });
  assert.deepEqual([end, `${stdout}`], [{ kind: "exited", exitCode: 4 }, "a\n"]);
});

test("a cut, and a failure on the way to the node, are no result", async () => {
  for (const end of ["cut", { failure: "error reading from error stream: connection reset by peer" }] as const) {
    cluster.execs.play = () => ({ end });
    for (const input of ["", "a script"]) assert.equal((await exec(["migrate"], { input })).end.kind, "lost");
  }
  cluster.execs.play = undefined;
});

test("no answer to the upgrade leads to a second call, and only a definite refusal means that nothing ran", async () => {
  const faults = [401, 403, 429, 307, 408, 500, 504].map((status) => ({ status }));
  const kinds: string[] = [];
  for (const fault of [...faults, { reset: true }]) {
    cluster.forgetRequests();
    cluster.failNext({ path: /exec$/ }, fault);
    kinds.push((await exec(["true"])).end.kind);
    assert.equal(execCalls().length, 1, JSON.stringify(fault));
  }
  assert.deepEqual(kinds, ["refused", "refused", "refused", "unknown", "unknown", "unknown", "unknown", "unknown"]);
});

test("the call is the person's, with each group and the request, and the cluster's refusal is passed on", async () => {
  const groups = ["acme:shop", "countersign:approved:exec"];
  const { end } = await exec(["true"], { api: asBot.as({ user: "acme:ana", uid: null, groups, extra: {} }) });
  assert.match(end.kind === "refused" ? end.refusal.message : "", /"acme:ana" cannot get resource "pods\/exec"/);
  const { impersonated } = execCalls().at(-1) ?? {};
  assert.deepEqual(impersonated?.groups.slice(0, 2), groups);
  assert.deepEqual(impersonated?.extra, { "countersign.dev/request": ["r-4k7m2qx"] });
});

/** Sends a script as the executor does. `uids` are those of the pod at each read. */
async function sendScript({ uids = ["first", "first"], identity = "one", requester = {}, blocker = null as unknown }) {
  const seen: string[] = [];
  const { promise: ended, resolve } = Promise.withResolvers();
  const end = (what: string): void => {
    seen.push(what);
    resolve({ kind: "exited", exitCode: 0 });
  };
  const stream = { kind: "started", ended, sendInput: end, close: () => seen.length === 1 && end("closed") };
  const view = {
    identity: async () => identity,
    read: async () => ({ metadata: { uid: uids.shift() }, spec: { containers } }),
    exec: async () => seen.push("opened") && stream,
  };
  const store = { requests: { get: async () => ({ id: "r-4k7m2qx" }) }, transact: async () => undefined };
  const input = { mode: "exec", container: "app", command: ["sh"], script: "script", timeoutMs: 60_000 };
  const before = { image: "registry.example/app:1" };
  const effect = podCommandEffect({
    deps: { store, clock: systemClock, nudge: () => undefined },
    id: "r-4k7m2qx",
    change: { kind: "effect", effect: "exec", identity: "one", input, before, objects: [{ object: pod }] },
    execution: { requester, clusters: { get: () => view } },
  } as never);
  const sent = await effect.send(5_000, 0, async () => blocker as never);
  if (sent.kind !== "done") return [...seen, sent.kind];
  const outcome = await effect.follow?.(new AbortController().signal, () => undefined, {} as never);
  return [...seen, outcome?.kind];
}

test("Guarantee (approvals): A script goes only to the approved pod of the approved cluster, as its requester", async () => {
  assert.deepEqual(await sendScript({}), ["opened", "script", "reached"]);
  assert.deepEqual(await sendScript({ uids: ["first", "second"] }), ["opened", "closed", "aborted"]);
  const refusal = refuse("halted", "All changes are halted.", "To see why: `/ops status`");
  for (const changed of [{ uids: ["second"] }, { identity: "two" }, { requester: refusal }, { blocker: refusal }])
    assert.deepEqual(await sendScript(changed), ["refused"], JSON.stringify(changed));
});
