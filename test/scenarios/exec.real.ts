// Runs commands through the whole bot on a real API server, beside `kubectl exec`. The sample cluster must agree.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { programsFor } from "../cluster/build.ts";
import { execNode, startExecNode } from "../cluster/exec-node.ts";
import { startTestCluster } from "../cluster/start.ts";
import { createNamespace, output } from "../cluster/test-cluster.ts";
import { until } from "../cluster/until.ts";
import { kubeconfigText } from "../cluster/users.ts";
import { startWebhookIngress, withWebhook } from "../support/admission.ts";
import { approve, cardOf, idOf, requestChange, requestIn, waitForCardText } from "../support/chat.ts";
import { startFaultProxy } from "../support/fault-proxy.ts";
import { linkedPeople, linkOf, printedRights, withMapping } from "../support/linked.ts";
import { withFreeCommands } from "../support/pod-commands.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { ana, type BotEnv, ben, startBotEnv, startTestEnv } from "../support/test-env.ts";

interface Case {
  /** Typed after `--`, in Slack and in a shell. */
  readonly text: string;
  readonly script?: string;
  readonly exitCode: number;
  /** The sample cluster knows the program. */
  readonly isPlayed?: true;
}

const quotes = String.raw`'a  b' "it's" '"' a\ b "\"\$HOME\\" '*' '&<>;|' 'a+b%20&command=c#' -x`;
const cases: readonly Case[] = [
  { text: `echo ${quotes}`, exitCode: 0, isPlayed: true },
  { text: `echo '' a "" ''`, exitCode: 0, isPlayed: true },
  { text: "echo Grüße 日本語 🙂 e\u0301", exitCode: 0, isPlayed: true },
  { text: "echo 'one\n\n  two' \\\n three", exitCode: 0, isPlayed: true },
  { text: "cat random.bin", exitCode: 0, isPlayed: true },
  { text: String.raw`printf '\000\377\r\n[%s]' ''`, exitCode: 0 },
  { text: "true", exitCode: 0, isPlayed: true },
  { text: "cat absent", exitCode: 1, isPlayed: true },
  { text: "sh -c 'echo out; exit 3'", exitCode: 3, isPlayed: true },
  { text: "sh -c 'cat random.bin >&2; cat random.bin; exit 255'", exitCode: 255 },
  { text: "cat", script: `ü ${quotes}\n\nend\n`, exitCode: 0, isPlayed: true },
  { text: "sh", script: "cat random.bin >&2; cat random.bin\n", exitCode: 0 },
  { text: "sh", script: "echo a\ncat absent\nexit 4\n", exitCode: 4, isPlayed: true },
];

const namespace = "commands";
const person = "oidc:ana@acme.example";
const random = randomBytes(3_000_000);
const withCommands = withFreeCommands([
  { name: "all", when: { actions: ["read", "own"] }, allow: true },
  { name: "commands", when: { verbs: "exec", risks: "free-command" }, approvals: { count: 1, from: "payments-leads" } },
]);
const anyEnd = /is done|failed|unknown outcome/;
const sha256 = (bytes: Buffer) => createHash("sha256").update(bytes).digest("hex");

async function startCommand(place: BotEnv, target: string, { text, script }: Pick<Case, "text" | "script">) {
  const { slack } = place;
  const askWithScript = async () => {
    await slack.as(ana).command("#general", "/ops", `exec ${target} --script -- ${text}`);
    await slack.waitForModal(ana);
    const outcome = await slack.as(ana).submit({ script });
    const shown = () => JSON.stringify([outcome, slack.openModalOf(ana)?.view.blocks]);
    await slack.waitUntil(() => /r-[0-9a-z]{7}/.test(shown()) || undefined, `a request: ${shown()}`, 60_000);
    const id = requestIn(shown());
    while (slack.modalsOf(ana).length > 0) await slack.as(ana).closeModal();
    return cardOf(place, id);
  };
  const card = await (script === undefined ? requestChange(place, ana, `exec ${target} -- ${text}`) : askWithScript());
  await approve(place, ben, card);
  return { id: idOf(card), ended: () => waitForCardText(place, card, anyEnd) };
}

async function runCommand(place: BotEnv, target: string, command: Pick<Case, "text" | "script">) {
  const { id, ended } = await startCommand(place, target, command);
  return { id, card: await ended() };
}

/** Stops the bot. `expected` has the sizes and hashes of kubectl's output, by request. */
async function assertSameOutput(place: BotEnv, expected: ReadonlyMap<string, { text: string; totals: object }>) {
  await place.stopBot();
  const records = await place.records();
  assert.ok(expected.size > 0);
  for (const [id, { text, totals }] of expected) {
    const saved = records.filter(({ code, request }) => code === "output.saved" && request === id);
    assert.equal(saved.length, 1, text);
    assert.deepEqual(saved[0]?.details, { ...saved[0]?.details, ...totals }, text);
  }
}

test("commands in pods", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "countersign-commands-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, "random.bin"), random);
  const cluster = await startTestCluster({
    environment: { ...process.env, TEST_KUBECONFIG: "" },
    exec: { namespace, folder },
  });
  let runtime = await startExecNode(cluster, folder);
  const admin = (words: string) => output(cluster.kubectl("admin", "-n", namespace, ...words.split(" ")));
  const apply = (items: readonly object[]) =>
    output(
      cluster.kubectlWithInput("admin", JSON.stringify({ apiVersion: "v1", kind: "List", items }), "apply", "-f", "-"),
    );
  await createNamespace(cluster, namespace);
  for (const words of [
    "create serviceaccount bot",
    "create rolebinding view --clusterrole=view --group=oidc:readers",
    "create deployment on-kwok --image=registry.test/app:v1",
    "create deployment web --image=registry.test/app:v1 --replicas=0",
    `patch deployment web -p {"spec":{"replicas":1,"template":{"spec":{"nodeName":"${execNode}"}}}}`,
    "rollout status deployment/on-kwok --timeout=60s",
    "rollout status deployment/web --timeout=60s",
  ])
    await admin(words);

  const proxy = await startFaultProxy({ port: Number(new URL(cluster.server).port) });
  const directory = mkdtempSync(join(tmpdir(), "countersign-real-"));
  const kubeconfig = join(directory, "kubeconfig");
  const users = [{ context: "bot", user: "bot", token: (await admin("create token bot")).trim() }];
  const throughProxy = { ...cluster, server: `https://127.0.0.1:${proxy.port}` };
  writeFileSync(kubeconfig, kubeconfigText(throughProxy, users, "bot"), { mode: 0o600 });
  const config = (text: string) => withCommands(withWebhook(withMapping(text)));
  const place = await startBotEnv(t, { directory, kubeconfig, context: "bot", config });
  t.after(() => Promise.all([proxy.stop(), runtime.stop(), cluster.stop()]));
  const print = (...flags: string[]) => printedRights(["--config", place.configFile, ...flags]);
  await apply(await print("--namespaces", namespace, "--bot", `${namespace}/bot`));
  const links = new Map([
    [ana, linkOf("ana@acme.example", ["readers"])],
    [ben, linkOf("ben@acme.example", ["readers"])],
  ]);
  const { port } = await place.startBot({ wrapDirectory: linkedPeople(links), pace: noRateLimit });

  const program = (await programsFor({ environment: process.env, say: () => {} }, ["kubectl"])).get("kubectl");
  /** A shell splits the text, as it does for a person. */
  async function kubectlExec(name: string, { text, script }: Pick<Case, "text" | "script">) {
    const line = `"$0" -n ${namespace} exec ${script === undefined ? "" : "-i"} deployment/${name} -- ${text}`;
    const env = { KUBECONFIG: cluster.kubeconfig("admin"), KUBECACHEDIR: join(directory, "cache") };
    const child = spawn("/bin/sh", ["-c", line, program], { env, cwd: folder });
    child.stdin.on("error", () => undefined).end(script);
    const [stdout, all, [exitCode]] = await Promise.all([
      buffer(child.stdout),
      buffer(child.stderr),
      once(child, "close"),
    ]);
    const own = `command terminated with exit code ${exitCode}\n`;
    const stderr = `${all.subarray(-own.length)}` === own ? all.subarray(0, -own.length) : all;
    const [stdoutSha256, stderrSha256] = [sha256(stdout), sha256(stderr)];
    const totals = { stdoutBytes: stdout.length, stdoutSha256, stderrBytes: stderr.length, stderrSha256 };
    return { text, exitCode, stderr: `${stderr}`, totals };
  }
  const expected = new Map<string, { text: string; totals: object }>();
  const ofKubectl = new Map<Case, { text: string; totals: object }>();
  const web = `${namespace}/web`;

  async function compare(name: string, one: Case): Promise<void> {
    const byKubectl = await kubectlExec(name, one);
    assert.equal(byKubectl.exitCode, one.exitCode, `${one.text}: ${byKubectl.stderr.slice(-300)}`);
    ofKubectl.set(one, byKubectl);
    const { id, card } = await runCommand(place, `${namespace}/${name}`, one);
    assert.match(card, new RegExp(`Exit code ${one.exitCode} after`));
    expected.set(id, byKubectl);
  }

  for (const one of cases)
    await t.test(`the exit code of ${JSON.stringify(one.text)} is kubectl's`, async () => {
      await compare("web", one);
      // The API server passes both protocols on to the node.
      const upgrade = readFileSync(runtime.logFile, "utf8")
        .match(/^upgrade: .*/gm)
        ?.at(-1);
      assert.match(upgrade ?? "", one.script === undefined ? /websocket v4\.channel\.k8s\.io/ : /SPDY/);
    });

  await t.test("kwok's Exec gives the same; where it drops the exit code, the outcome is unknown", async () => {
    for (const one of cases.slice(0, 6)) await compare("on-kwok", one);
    const failing = { text: "sh -c 'exit 3'" };
    assert.match((await kubectlExec("on-kwok", failing)).stderr, /Internal error.*exit status 3/);
    assert.match((await runCommand(place, `${namespace}/on-kwok`, failing)).card, /unknown outcome.*exit status 3/s);
  });

  const missing = [{ text: "no-such-program" }, { text: "no-such-program", script: "a\n" }];
  await t.test("a missing program did not start", async () => {
    for (const one of missing) {
      assert.match((await kubectlExec("web", one)).stderr, /executable file not found/);
      assert.match((await runCommand(place, web, one)).card, /failed.*did not start.*no such program/s);
    }
  });

  /** Cuts the stream of a command that counts its runs, and that goes on until its request has ended. */
  async function interrupt(name: string, hasScript: boolean, cut: () => unknown): Promise<string> {
    const [runs, hold] = [join(folder, `${name}.runs`), join(folder, `${name}.hold`)];
    writeFileSync(hold, "");
    const script = `echo run >> ${name}.runs; while test -e ${name}.hold; do sleep 0.2; done; exit 7`;
    const { ended } = await startCommand(
      place,
      web,
      hasScript ? { text: "sh", script } : { text: `sh -c '${script}'` },
    );
    await until({ what: "its start", withinMs: 60_000 }, async () => existsSync(runs) || undefined);
    await cut();
    const card = await ended().finally(() => rmSync(hold));
    assert.equal(readFileSync(runs, "utf8"), "run\n");
    return card;
  }

  const unknown = /unknown outcome.*may still run/s;
  await t.test("a stream that is cut before the API server ran once, with an unknown outcome", async () => {
    assert.match(await interrupt("proxy-command", false, proxy.resetAll), unknown);
    assert.match(await interrupt("proxy-script", true, proxy.resetAll), unknown);
  });

  async function restartRuntime(): Promise<void> {
    await runtime.stop();
    runtime = await startExecNode(cluster, folder);
  }
  await t.test("a command whose stream is cut at the node ran once, with an unknown outcome", async () => {
    assert.match(await interrupt("node-command", false, restartRuntime), unknown);
    assert.match(await interrupt("node-script", true, restartRuntime), unknown);
  });

  await t.test("under --refuse-exec with the webhook, the approved command runs and kubectl's does not", async () => {
    const { url, caPem } = await startWebhookIngress(t, port);
    writeFileSync(join(directory, "ca.pem"), caPem);
    const webhook = ["--webhook", url, "--webhook-ca", join(directory, "ca.pem")];
    await apply(await print("--enforce", namespace, "--exempt", "test-bed:kwok", "--refuse-exec", ...webhook));
    // Only the webhook refuses a call that has the approved group and some request.
    const posing = `--as=${person} --as-group=system:masters --as-group=countersign:approved:exec --as-user-extra=countersign.dev/request=r-4k7m2qx`;
    await until(
      { what: "the webhook", withinMs: 30_000 },
      async () =>
        /admission webhook.*denied/s.test(await admin(`exec deployment/web ${posing} -- true`).catch(String)) ||
        undefined,
    );
    const append = `echo ${quotes} >> enforced.runs`;
    for (const one of [{ text: "sh -c 'echo run >> enforced.runs' '' ü" }, { text: "sh", script: append }]) {
      assert.match((await kubectlExec("web", one)).stderr, /denied.*\/ops exec/s);
      assert.match((await runCommand(place, web, one)).card, /is done.*Exit code 0/s);
    }
    assert.match(readFileSync(join(folder, "enforced.runs"), "utf8"), /^run\na {2}b it's [^\n]+\n$/);
  });

  await t.test("the bot's audit log has the sizes and hashes of kubectl's output", () =>
    assertSameOutput(place, expected),
  );

  await t.test("the API server's audit log has one call for each request, by the bot as the person", async () => {
    const sent = (await place.records()).filter(({ code }) => code === "write.intended");
    const calls = (await cluster.auditEvents()).filter(
      ({ stage, user, objectRef }) =>
        stage === "ResponseStarted" &&
        objectRef?.subresource === "exec" &&
        user.username === `system:serviceaccount:${namespace}:bot`,
    );
    assert.ok(sent.length > cases.length);
    assert.deepEqual(
      calls.map(({ impersonatedUser, requestURI }) => ({
        user: impersonatedUser?.username,
        isApproved: impersonatedUser?.groups?.includes("countersign:approved:exec"),
        request: impersonatedUser?.extra?.["countersign.dev/request"],
        argv: new URL(requestURI, cluster.server).searchParams.getAll("command"),
      })),
      sent.map(({ request, details }) => ({ user: person, isApproved: true, request: [request], argv: details.argv })),
    );
  });

  await t.test("the sample cluster gives the same exit codes and bytes", async (t) => {
    const sample = await startTestEnv(t, { config: withCommands });
    sample.cluster.execs.play = ({ command }) => (command[1] === "random.bin" ? { stdout: random } : undefined);
    await sample.startBot({ pace: noRateLimit });
    const played = new Map<string, { text: string; totals: object }>();
    for (const one of cases.filter(({ isPlayed }) => isPlayed)) {
      const { id, card } = await runCommand(sample, "checkout", one);
      assert.match(card, new RegExp(`Exit code ${one.exitCode} after`));
      played.set(id, ofKubectl.get(one) ?? assert.fail(`kubectl did not run ${one.text}`));
    }
    for (const one of missing)
      assert.match((await runCommand(sample, "checkout", one)).card, /failed.*did not start.*no such program/s);
    await assertSameOutput(sample, played);
  });
});
