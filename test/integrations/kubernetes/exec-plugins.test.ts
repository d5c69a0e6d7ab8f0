// Tests which exec plugins run, what they get, and what happens when they fail. exec-plugins.real.ts compares with kubectl.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { loadContext } from "../../../src/app/load-context.ts";
import { isConfigErrors, loadConfig } from "../../../src/config/load.ts";
import type { ExecConfig } from "../../../src/core/config/config.ts";
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { Call } from "../../../src/core/kube/kube.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { connect } from "../../../src/integrations/kubernetes/connect.ts";
import { listContexts } from "../../../src/integrations/kubernetes/contexts.ts";
import { v1, writePlugin } from "../../support/exec-plugin.ts";
import { eventually, HandClock } from "../../support/hand-clock.ts";
import { checkoutPath, fresh, openScriptedAdapter } from "../../support/scripted-adapter.ts";
import { kubeconfig, sendJson, startScriptedCluster, status } from "../../support/scripted-cluster.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { useVariables } from "../../support/variables.ts";

function bed(t: TestContext) {
  const plugin = writePlugin(t);
  plugin.answer([{ token: "one" }]);
  const clock = new HandClock();
  const open = async (named: JsonObject, exec?: ExecConfig) => {
    const file = plugin.kubeconfig("https://127.0.0.1:1", named);
    const connection = await connect({ kind: "kubeconfig", file, context: null, ...(exec && { exec }) }, clock);
    t.after(() => connection.close());
    return connection;
  };
  return { plugin, clock, open };
}

/** A cluster that rejects the token `old`. */
async function clusterBed(t: TestContext) {
  const plugin = writePlugin(t);
  const server = await startScriptedCluster();
  server.script(({ headers }, response) =>
    headers.authorization === "Bearer old"
      ? sendJson(response, 401, status(401, "Unauthorized", "Unauthorized"))
      : sendJson(response, 200, fresh),
  );
  const access = {
    kind: "kubeconfig",
    file: plugin.kubeconfig(server.url),
    context: null,
    exec: plugin.approved,
  } as const;
  const at = await openScriptedAdapter({ ...server, config: { ...server.config, access } });
  t.after(() => at.close());
  const call: Call = {
    method: "PATCH",
    path: checkoutPath,
    query: {},
    contentType: "application/merge-patch+json",
    body: {},
    guard: "body-metadata",
  };
  return {
    plugin,
    clock: at.clock,
    dryRun: () => at.cluster.preview(call),
    write: () => at.cluster.write(call, { fresh, requestId: "r-4k7m2qx", deadlineMs: 10_000 }),
    tokens: () => server.heard.map(({ headers }) => headers.authorization?.slice("Bearer ".length)),
  };
}

test("Guarantee (kubernetes): A program named in a kubeconfig runs only if the configuration names the same path, arguments and variables", async (t) => {
  const { plugin, open } = bed(t);
  const named = { args: ["login", "a"], env: [{ name: "MODE", value: "a" }] };
  const approved = { ...plugin.approved, args: ["login", "a"], env: { MODE: "a" } };
  await assert.rejects(open(named), /needs the exec plugin .*sign-in, which is not approved/);
  for (const [change, says] of [
    [{ command: "/bin/sh" }, /it is \/bin\/sh, not /],
    [{ command: "/elsewhere/sign-in" }, /it is \/elsewhere\/sign-in, not /],
    [{ args: ["login", "b"] }, /argument 2 differs/],
    [{ args: ["login"] }, /argument 2 differs/],
    [{ args: ["login", "a", ""] }, /argument 3 differs/],
    [{ env: [] }, /the variable MODE differs/],
    [{ env: [...named.env, { name: "MODE", value: "b" }] }, /the variable MODE differs/],
    [{ env: [...named.env, { name: "LD_PRELOAD", value: "x" }] }, /the variable LD_PRELOAD differs/],
    [{ args: ["login", 1] }, /lists with quoted values/],
    [{ interactiveMode: "Always" }, /the bot has no terminal/],
    [{ apiVersion: `${v1}alpha1` }, /apiVersion must be/],
  ] as const)
    await assert.rejects(open({ ...named, ...change }, approved), says);
  const connections = [await open(named, approved)];
  for (const command of ["./sign-in", "sign-in"]) connections.push(await open({ ...named, command }, approved));
  assert.deepEqual(plugin.runs(), [], "opening a connection runs nothing");
  for (const one of connections) assert.equal((await one.authorize()).headers.authorization, "Bearer one");
});

test("the refusal prints the key to write, without secrets", async (t) => {
  const { plugin, open } = bed(t);
  const env = ["MODE", "API_TOKEN"].map((name) => ({ name, value: "plum" }));
  const args = ["get", "--client-secret=plum", "--password", "plum"];
  const hidden = "AS IN THE KUBECONFIG";
  const key = `exec: { command: "${plugin.command}", args: ["get", "--client-secret=${hidden}", "--password", "${hidden}"], env: {"MODE": "${hidden}"}, passEnv: ["API_TOKEN"] }`;
  await assert.rejects(open({ args, env }), ({ message }: Error) => {
    assert.equal(message.slice(message.indexOf("exec: {")), key);
    return true;
  });
});

test("an exec key wins over a built-in cloud, and needs a plugin in the kubeconfig", async (t) => {
  const { plugin, open, clock } = bed(t);
  const command = join(plugin.folder, "gke-gcloud-auth-plugin");
  symlinkSync(plugin.command, command);
  assert.equal((await open({ command }, { ...plugin.approved, command })).signsInBy, `the exec plugin ${command}`);
  const file = writeTemporaryFile(t, "static", kubeconfig("https://127.0.0.1:1"));
  await assert.rejects(
    connect({ kind: "kubeconfig", file, context: null, exec: plugin.approved }, clock),
    /Remove the cluster's exec key/,
  );
});

test("Guarantee (secrets): An exec plugin runs without a shell, and gets none of the bot's secrets", async (t) => {
  const { plugin, open } = bed(t);
  const secrets = { SLACK_BOT_TOKEN: "plum", ANY_OTHER: "plum", HTTPS_PROXY: "http://bot:plum@proxy.test" };
  useVariables(t, { ...secrets, https_proxy: "http://proxy.test", FROM_BOT: "b" });
  const args = ["$HOME; `id`", "a b"];
  const env = [{ name: "FROM_FILE", value: "f" }];
  await (await open({ args, env }, { ...plugin.approved, args, passEnv: ["FROM_FILE", "FROM_BOT"] })).authorize();
  const [run] = plugin.runs();
  assert.deepEqual(run?.args, args);
  assert.doesNotMatch(JSON.stringify(run), /plum/);
  assert.partialDeepStrictEqual(run?.env, {
    FROM_FILE: "f",
    FROM_BOT: "b",
    PATH: process.env.PATH,
    https_proxy: "http://proxy.test",
  });
  await assert.rejects(
    open({}, { ...plugin.approved, passEnv: ["NOT_SET"] }),
    /NOT_SET of exec.passEnv is set neither/,
  );
});

test("the configuration takes an absolute path, and passes on none of the bot's own variables", () => {
  const problems = (cluster: JsonObject): readonly string[] => {
    const rules = [{ name: "reads", when: { actions: "read" }, allow: true }];
    const rest = { channels: { approvals: "#a", audit: "#b" }, policy: { rules }, audit: { checkpoints: "/c" } };
    const file = { ...rest, dataDirectory: "/d", clusters: [{ name: "a", environment: "a", ...cluster }] };
    const loaded = loadConfig(JSON.stringify(file), "countersign.yaml", loadContext);
    return isConfigErrors(loaded) ? [JSON.stringify(loaded)] : [];
  };
  assert.deepEqual(problems({ exec: { command: "/bin/a", args: [""], env: { a: "" }, passEnv: "B" } }), []);
  assert.match(
    problems({ exec: { command: "/a", args: ["--client-secret", "x"] } }).join(),
    /Approvers would see this/,
  );
  assert.match(problems({ exec: { command: "a" } }).join(), /not an absolute path/);
  assert.match(problems({ exec: { command: "/a", passEnv: ["SLACK_BOT_TOKEN"] } }).join(), /no plugin gets/);
  assert.match(problems({ exec: { command: "/a", env: { A: "" }, passEnv: ["A"] } }).join(), /not in both/);
  assert.match(problems({ inCluster: true, exec: { command: "/a" } }).join(), /either inCluster/);
});

test("Guarantee (secrets): What an exec plugin prints never reaches an error or a log", async (t) => {
  const { plugin, clock, dryRun, tokens } = await clusterBed(t);
  const printing = (status: JsonObject, apiVersion = v1) =>
    `printf '%s' '${JSON.stringify({ kind: "ExecCredential", apiVersion, status })}'`;
  for (const [script, says] of [
    ["echo plum; echo plum >&2; exit 3", /ended with exit code 3/],
    ["echo '{\"plum\": plum}'", /did not print an ExecCredential/],
    ["yes plum", /wrote more than 1 MiB/],
    [printing({ token: "plum" }, "plum"), /did not answer in client/],
    [printing({ token: "plum\n" }), /can't be sent in a header/],
    [printing({ other: "plum" }), /neither a token nor a certificate/],
    [printing({ clientKeyData: "plum" }), /a certificate with its key/],
    [printing({ token: "plum", expirationTimestamp: "plum 1" }), /not an RFC 3339 time/],
  ] as const) {
    plugin.script(script);
    const refusal = await dryRun();
    assert.ok(isRefusal(refusal));
    assert.match(refusal.message, /^The bot can't sign in to cluster staging: the exec plugin /);
    assert.match(refusal.message, says);
    assert.doesNotMatch(JSON.stringify(refusal), /plum/);
    await dryRun();
    clock.advance(2_000);
  }
  assert.equal(plugin.runs().length, 8, "a call right after a failure does not run it again");
  assert.deepEqual(tokens(), []);
});

test("a plugin that hangs is killed with its children, and the write that waited for it is not sent", async (t) => {
  const { plugin, clock, write, tokens } = await clusterBed(t);
  const file = join(plugin.folder, "child");
  plugin.script(`sleep 100 & echo $! > ${file}.new; mv ${file}.new ${file}; wait`);
  const writing = write();
  await eventually(() => existsSync(file));
  clock.advance(10_000);
  const outcome = await writing;
  assert.match(outcome.kind === "refused" ? outcome.refusal.message : outcome.kind, /gave none within 10000 ms/);
  const child = Number(readFileSync(file, "utf8"));
  assert.ok(isRunning(child));
  clock.advance(20_000);
  await eventually(() => !isRunning(child));
  assert.deepEqual(tokens(), []);
});

/** A process that was killed stays a zombie where nothing reaps it. */
const isRunning = (pid: number): boolean =>
  /^[^Z]/.test(spawnSync("ps", ["-o", "stat=", "-p", String(pid)], { encoding: "utf8" }).stdout.trim());

test("calls at the same time share one run, and the credential is kept until it expires", async (t) => {
  const { plugin, clock, dryRun, tokens } = await clusterBed(t);
  plugin.answer([
    { token: "one", expirationTimestamp: new Date(clock.now() + 60_000).toISOString() },
    { token: "two" },
  ]);
  await Promise.all([dryRun(), dryRun(), dryRun()]);
  for (const ms of [59_000, 1_000, 86_400_000]) {
    clock.advance(ms);
    await dryRun();
  }
  assert.deepEqual([tokens(), plugin.runs().length], [["one", "one", "one", "one", "two", "two"], 2]);
});

test("after a 401 a read is sent again with a new credential, once", async (t) => {
  const { plugin, clock, dryRun, tokens } = await clusterBed(t);
  plugin.answer([{ token: "old" }, { token: "old" }, { token: "new" }]);
  for (const refusal of [await dryRun(), await dryRun()])
    assert.match(isRefusal(refusal) ? refusal.message : "", /401/);
  assert.equal(plugin.runs().length, 2);
  clock.advance(10_000);
  assert.ok(!isRefusal(await dryRun()));
  assert.deepEqual(tokens(), ["old", "old", "old", "old", "new"]);
});

test("after a 401 a write goes back to the executor, which checks it again before it is sent", async (t) => {
  const { plugin, write, tokens } = await clusterBed(t);
  plugin.answer([{ token: "old" }, { token: "new" }]);
  assert.deepEqual([await write(), tokens()], [{ kind: "turned-away", afterMs: 0 }, ["old"]]);
  assert.deepEqual([(await write()).kind, tokens()], ["written", ["old", "new"]]);
});

test("the contexts of a kubeconfig are listed with their sign-in, and nothing is run", (t) => {
  const { plugin } = bed(t);
  const exec = (command: string, ...args: string[]) => ({ exec: { apiVersion: v1, command, args } });
  const write = (users: Record<string, JsonObject>) => {
    const names = Object.keys(users);
    const config = {
      "current-context": names[0],
      clusters: [{ name: "c", cluster: { server: "https://c.test" } }],
      users: names.map((name) => ({ name, user: users[name] })),
      contexts: names.map((name) => ({ name, context: { cluster: "c", user: name } })),
    };
    return writeTemporaryFile(t, "config", JSON.stringify(config));
  };
  const first = write({ token: { token: "t", ...exec("sign-in") }, own: exec("sign-in", "a") });
  const second = write({
    eks: exec("aws", "eks", "get-token", "--cluster-name", "shop"),
    oidc: exec("kubelogin", "get-token", "--oidc-issuer-url=x"),
    old: { "auth-provider": { name: "gcp" } },
  });
  useVariables(t, { KUBECONFIG: `${first}:${second}`, PATH: plugin.folder });
  assert.partialDeepStrictEqual(listContexts(null), [
    { name: "token", server: "https://c.test", isCurrent: true, file: first, signIn: { kind: "static" } },
    { name: "own", signIn: { kind: "exec", command: plugin.command, args: ["a"], env: {} } },
    { name: "eks", isCurrent: false, file: second, signIn: { kind: "cloud", cloud: "eks" } },
    { name: "oidc", signIn: { kind: "exec", command: null } },
    { name: "old", signIn: { kind: "unsupported" } },
  ]);
  assert.deepEqual(plugin.runs(), []);
});
