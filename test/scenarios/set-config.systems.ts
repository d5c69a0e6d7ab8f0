// Tests `set config` from the command to the pods: restarts, Reloader, files, the undo, Helm, Git and Kustomize.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { after, test } from "node:test";
import { stringify } from "yaml";
import { rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { applicationOf } from "../../demo/git/seed.ts";
import { pressablesOf } from "../../demo/slack/block-ids.ts";
import type { Message } from "../../demo/slack/records.ts";
import { at, type JsonObject, numberAt, textAt } from "../../src/core/json/json.ts";
import { approve, cardOf, idOf, messageText, requestChange, requestIn, sendCommand } from "../support/chat.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { byEnv, byEnvFrom, byVolume, configMap, user } from "../support/config-maps.ts";
import { installRelease, storedRelease, useFakeHelm } from "../support/helm-release.ts";
import { renderingPath } from "../support/real-renderer.ts";
import {
  errorsOf,
  faultOnce,
  holdDuring,
  isWriteTo,
  nextCard,
  withFastTime,
  writesFor,
} from "../support/scenario-steps.ts";
import { ana, ben } from "../support/test-env.ts";
import { cardSaying, withRules } from "../support/undo-if-worse.ts";
import { makeBotAdmin } from "./ways/stage.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;
useFakeHelm({ after });

/** What Argo CD deploys for the app `generated`. */
const built = new Map<string, string>();
function build(files: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const own = [...files].filter(([path]) => path.startsWith("apps/generated/"));
  if (own.length === 0) return files;
  const key = JSON.stringify(own);
  if (!built.has(key)) {
    const folder = mkdtempSync(join(tmpdir(), "countersign-"));
    for (const [path, text] of own) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    built.set(key, execFileSync("kustomize", ["build", join(folder, "apps/generated")], { encoding: "utf8" }));
    rmSync(folder, { recursive: true });
  }
  const others = [...files].filter((file) => !own.some(([path]) => path === file[0]));
  return new Map([...others, ["apps/generated/all.yaml", built.get(key) ?? ""]]);
}

const rules = [
  { name: "no-restart", when: { verbs: "restart", names: "guarded-*" }, deny: "It must not restart." },
  { name: "hands-off", when: { actions: "change", names: "sacred" }, deny: "Hands off." },
];
const env = await startCommitRuns({ delivery: "pullRequest", build, config: (text) => withRules(text, ...rules) });
makeBotAdmin(env);
const { objects } = env.cluster;
objects.put(rolloutDefinition);
await env.start();

const live = (kind: string, name: string) => objects.get({ kind, namespace: "shop", name });
const restartedAt = (name: string) =>
  textAt(live("Deployment", name), "spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt");
const shown = (card: Message) => env.slack.messages(card.channel).find(({ ts }) => ts === card.ts) ?? card;
const written = (card: Message) =>
  writesFor(env.cluster, idOf(card)).flatMap(({ path, done }) => (done ? [path.split("/").slice(-2).join("/")] : []));
const ended = /done and verified|failed|not confirmed/i;
const reloader = { annotations: { "reloader.stakater.com/auto": "true" } };

async function running(...names: readonly string[]): Promise<void> {
  const isUp = (name: string) =>
    numberAt(live("Deployment", name) ?? live("Rollout", name), 0, "status", "availableReplicas");
  await waitFor(names.join(), () => names.every(isUp));
}

/** A ConfigMap and a Deployment of the same name. */
async function seed(name: string, data: JsonObject = { MODE: "old" }, options = {}): Promise<void> {
  objects.put(configMap(name, data));
  objects.put(user(name, byEnvFrom(name), options));
  await running(name);
}

async function finish(card: Message): Promise<string> {
  await approve(env, ben, card);
  const text = await cardSaying(env, card, ended);
  assert.match(text, /done and verified/i);
  return text;
}

async function run(command: string): Promise<Message> {
  const card = await requestChange(env, ana, command);
  await finish(card);
  return card;
}

const undoOf = (card: Message): string =>
  pressablesOf(shown(card).blocks)
    .find(({ label }) => label === "Plan the undo")
    ?.value.replace(" --dry-run", "") ?? assert.fail("the card offers no undo");

async function auditOf(card: Message): Promise<readonly string[]> {
  await env.stopBot();
  const records = (await env.records()).filter(({ request, code }) => request === idOf(card) && /^write\./.test(code));
  await env.start();
  return records.map(({ code, details }) => `${code} ${textAt(details, "object").split("/").at(-1)}`);
}

test("Guarantee (execution): The users of a ConfigMap restart after it is written, each once and after its audit record", async () => {
  objects.put(configMap("direct", { MODE: "old", OTHER: "1" }));
  objects.put(user("direct-a", byEnvFrom("direct")));
  objects.put(user("direct-b", byVolume("direct"), { kind: "Rollout" }));
  objects.put(user("direct-c", byEnv("direct", "OTHER")));
  await running("direct-a", "direct-b");
  // The answer to the first restart is lost.
  faultOnce(env.cluster, isWriteTo("direct-a"), { dropReplyAfterEffect: true });
  const card = await requestChange(env, ana, "set config direct MODE=new");
  assert.match(messageText(card), /the bot restarts Deployment direct-a \(envFrom\), Rollout direct-b \(volume\)/);
  assert.match(await finish(card), /Rolled out with them: Deployment direct-a, Rollout direct-b/);
  assert.deepEqual(written(card), ["configmaps/direct", "deployments/direct-a", "rollouts/direct-b"]);
  const steps = ["intended direct", "done direct", "intended direct-a", "failed direct-a", "done direct-a"];
  const all = [...steps, "intended direct-b", "done direct-b"].map((step) => `write.${step}`);
  assert.deepEqual(await auditOf(card), all);
  const first = restartedAt("direct-a");
  await run(undoOf(card));
  assert.equal(at(live("ConfigMap", "direct"), "data", "MODE"), "old");
  assert.notEqual(restartedAt("direct-a"), first);
});

test("Guarantee (policy): A restart for a ConfigMap is decided as a restart, also if Reloader makes it", async () => {
  await seed("guarded-own");
  await seed("guarded-reloader", undefined, reloader);
  for (const command of ["guarded-own MODE=new", "guarded-reloader MODE=new --restart none"])
    assert.match(await sendCommand(env, ana, `set config ${command}`), /It must not restart/, command);
  await run("set config guarded-own MODE=new --restart none");
  objects.put(configMap("shared", { MODE: "old" }));
  objects.put(user("sacred", byEnvFrom("shared"), { kind: "CronJob" }));
  assert.match(await sendCommand(env, ana, "set config shared MODE=new"), /Hands off/);
});

test("a new user needs a new approval, and nothing is written before it", async () => {
  await seed("growing");
  const card = await requestChange(env, ana, "set config growing MODE=new");
  objects.put(user("newcomer", byEnvFrom("growing")));
  await approve(env, ben, card);
  const again = await nextCard(env, card);
  assert.match(await cardSaying(env, card, /newcomer/), /newcomer would be affected too/);
  assert.deepEqual(written(card), []);
  await finish(again);
  assert.notEqual(restartedAt("newcomer"), "");
});

test("restarts wait for a halt, go on in the next process, and are not repeated", async () => {
  await seed("halted");
  objects.put(user("halted-too", byEnvFrom("halted")));
  const card = await requestChange(env, ana, "set config halted MODE=new");
  const isRestart = (entry) => isWriteTo("halted")(entry) && entry.path.includes("deployments");
  const halting = holdDuring(env, isRestart, () => sendCommand(env, ana, "halt because of a test"));
  await approve(env, ben, card);
  await cardSaying(env, card, /The restarts wait/);
  await halting;
  assert.equal(restartedAt("halted-too"), "");
  await env.stopBot();
  await env.start();
  await run("unhalt");
  assert.match(await withFastTime(env.clock, cardSaying(env, card, ended)), /done and verified/i);
  assert.deepEqual(written(card), ["configmaps/halted", "deployments/halted", "deployments/halted-too"]);
});

test("nothing restarts with values that nobody has approved", async () => {
  await seed("raced");
  const card = await requestChange(env, ana, "set config raced MODE=new");
  const isRestart = (entry) => isWriteTo("raced")(entry) && entry.path.includes("deployments");
  faultOnce(env.cluster, isRestart, { reset: true }, () => objects.put(configMap("raced", { MODE: "theirs" })));
  await approve(env, ben, card);
  assert.match(await cardSaying(env, card, ended), /changed .*raced again\. Not restarted: Deployment raced/);
  assert.equal(restartedAt("raced"), "");
});

test("Guarantee (execution): A change of a ConfigMap is done only once Reloader has restarted its users", async () => {
  await seed("reloaded", undefined, reloader);
  const card = await requestChange(env, ana, "set config reloaded MODE=new");
  await approve(env, ben, card);
  await waitFor("the value", () => at(live("ConfigMap", "reloaded"), "data", "MODE") === "new");
  const variable = { name: "STAKATER_RELOADED_CONFIGMAP", value: createHash("sha1").update("MODE=new").digest("hex") };
  objects.put(user("reloaded", { container: { ...byEnvFrom("reloaded").container, env: [variable] } }, reloader));
  assert.match(await cardSaying(env, card, ended), /done and verified/i);
  assert.deepEqual(written(card), ["configmaps/reloaded"]);

  const ignored = await requestChange(env, ana, "set config reloaded MODE=newer");
  await approve(env, ben, ignored);
  await cardSaying(env, ignored, /being checked/i);
  env.clock.jump(121_000);
  assert.match(await withFastTime(env.clock, cardSaying(env, ignored, ended)), /Reloader has not restarted Deployment/);
});

const longText = (level: string) =>
  `level: ${level}\n${Array.from({ length: 230 }, (_, n) => `row${n}: ${n}\n`).join("")}`;

async function requestByFile(command: string, content: string | Buffer): Promise<Message> {
  const known = env.slack.messages("#platform-approvals").map(({ ts }) => ts);
  const fileIds = [env.slack.as(ana).upload("app.yaml", content).id];
  await env.slack.as(ana).say("#general", `@countersign ${command}`, { fileIds });
  return env
    .card(({ ts, text }) => !known.includes(ts) && /Set .* in ConfigMap .*waits/.test(text))
    .catch(() =>
      assert.fail(JSON.stringify([env.slack.messages("#general").at(-1), env.slack.ephemerals(ana).at(-1)])),
    );
}

test("a file from Windows changes one line, and its undo restores a text with a secret", async () => {
  const old = `${longText("info")}password: hunter2-hunter2\n`;
  await seed("filed", { "app.yaml": old });
  const saved = Buffer.from(`\uFEFF${longText("debug").replaceAll("\n", "\r\n")}`, "utf16le");
  const card = await requestByFile("set config filed --from-file app.yaml", saved);
  assert.match(messageText(card), /- level: info\n\+ level: debug\n- password: \*\*\*/);
  await finish(card);
  assert.equal(at(live("ConfigMap", "filed"), "data", "app.yaml"), longText("debug"));
  assert.match(undoOf(card), new RegExp(`--undo ${idOf(card)}$`));
  assert.match(await sendCommand(env, ana, `set config direct --undo ${idOf(card)}`), /no such request/);
  await run(undoOf(card));
  assert.equal(at(live("ConfigMap", "filed"), "data", "app.yaml"), old);
  const everything = ["#general", "#platform-approvals"].flatMap((channel) => env.slack.messages(channel));
  const files = everything.flatMap(({ files }) => files.map((id) => env.slack.file(id)?.content.toString()));
  assert.doesNotMatch(JSON.stringify([everything, files, env.slack.ephemerals(ana)]), /hunter2/);
});

async function requestByForm(command: string, value: string): Promise<Message> {
  await env.slack.as(ana).command("#general", "/ops", command);
  await env.slack.waitForModal(ana);
  const outcome = await env.slack.as(ana).submit({ value });
  const answer = () => JSON.stringify([outcome, env.slack.openModalOf(ana)?.view.blocks]);
  await waitFor("a request", () => /r-[0-9a-z]{7}/.test(answer())).catch(() => assert.fail(answer()));
  const card = await cardOf(env, requestIn(answer()));
  while (env.slack.modalsOf(ana).length > 0) await env.slack.as(ana).closeModal();
  return card;
}

test("the return of a timed change restores a long text, and restarts again", async () => {
  await seed("timed", { "app.yaml": longText("info") });
  const before = at(live("ConfigMap", "timed"), "data");
  const card = await requestByForm("set config timed app.yaml for 10m", longText("debug"));
  await finish(card);
  const first = restartedAt("timed");
  env.clock.jump(601_000);
  await withFastTime(
    env.clock,
    waitFor("the second restart", () => restartedAt("timed") !== first),
  );
  assert.deepEqual(at(live("ConfigMap", "timed"), "data"), before);
});

test("through Helm, a checksum restarts its workload and the bot restarts the other", async () => {
  const chart = [
    configMap("chart", { MODE: "{{ .Values.mode }}", "app.yaml": "{{ toJson .Values.file }}" }),
    user("chart-summed", byEnvFrom("chart"), { podAnnotations: { "checksum/config": "{{ .Values.mode }}" } }),
    user("chart-plain", byEnvFrom("chart")),
  ];
  installRelease(env, {
    name: "chart",
    namespace: "shop",
    objects: chart,
    defaults: { mode: "old", file: longText("info") },
  });
  await running("chart-summed", "chart-plain");
  const card = await run("set config chart MODE=new --via helm");
  assert.match(messageText(card), /The changed pod template restarts Deployment chart-summed/);
  assert.deepEqual(storedRelease(env, "shop", "chart").config, { mode: "new" });
  assert.deepEqual([restartedAt("chart-summed"), restartedAt("chart-plain") !== ""], ["", true]);

  // After a patch, the checksum stays as it is.
  await finish(await requestByFile("set config chart app.yaml", longText("warn")));
  assert.notEqual(restartedAt("chart-summed"), "");
  const file = await requestByFile("set config chart app.yaml --via helm", longText("debug"));
  await finish(file);
  assert.equal(storedRelease(env, "shop", "chart").config.file, longText("debug"));
});

async function deploy(app: string, files: Readonly<Record<string, string>>): Promise<void> {
  env.repository.push(
    "main",
    Object.fromEntries(Object.entries(files).map(([name, text]) => [`apps/${app}/${name}`, text])),
  );
  objects.put(applicationOf(app, "automated"));
  await env.settled(app);
}

test("Guarantee (execution): Through Git, the users of a ConfigMap restart only after the merge and the sync", async () => {
  const data = { MODE: "old", "app.yaml": longText("info") };
  await deploy("synced", {
    "map.yaml": stringify(configMap("synced", data)),
    "app.yaml": stringify(user("synced", byEnvFrom("synced"))),
  });
  const card = await requestChange(env, ana, "set config synced MODE=new");
  const letArgoGo = await env.holdArgo();
  await approve(env, ben, card);
  await cardSaying(env, card, /Waiting for .* to sync/);
  assert.equal(restartedAt("synced"), "");
  letArgoGo();
  assert.match(await cardSaying(env, card, ended), /done and verified/i);
  assert.notEqual(restartedAt("synced"), "");

  const file = await requestByFile("set config synced app.yaml=", longText("debug"));
  await finish(file);
  assert.match(env.repository.read("main", "apps/synced/map.yaml") ?? "", /^ {4}level: debug$/m);
  await run(undoOf(file));
  assert.deepEqual(at(live("ConfigMap", "synced"), "data"), { ...data, MODE: "new" });
});

test("a generated ConfigMap is named without its hash, and its new name restarts its user", async () => {
  const generator = { name: "made", literals: ["MODE=old"], options: { immutable: true } };
  await deploy("generated", {
    "kustomization.yaml": stringify({ namespace: "shop", resources: ["app.yaml"], configMapGenerator: [generator] }),
    "app.yaml": stringify(user("generated", byEnvFrom("made"))),
  });
  const used = () =>
    textAt(
      live("Deployment", "generated"),
      "spec",
      "template",
      "spec",
      "containers",
      0,
      "envFrom",
      0,
      "configMapRef",
      "name",
    );
  const first = used();
  const card = await run("set config made MODE=new");
  assert.match(messageText(card), /new name restarts Deployment generated/);
  assert.deepEqual([at(live("ConfigMap", used()), "data"), restartedAt("generated")], [{ MODE: "new" }, ""]);
  await run(undoOf(card));
  assert.equal(used(), first);
  assert.deepEqual(errorsOf(env), []);
});

test("a .env file from Windows gives a key for each line, and one from the form gives variables", async () => {
  await seed("dotenv", { KEPT: "1" });
  const long = "word ".repeat(900).trim();
  const saved = Buffer.from(`\uFEFF# Shop\r\nCITY=Zürich\r\nNAME="a & b"\r\nLONG=${long}\r\n`, "utf16le");
  const card = await requestByFile("set config dotenv --from-env-file=app.env", saved);
  assert.match(messageText(card), /The quotes are part of the value of NAME/);
  await finish(card);
  assert.deepEqual(at(live("ConfigMap", "dotenv"), "data"), { KEPT: "1", CITY: "Zürich", NAME: '"a & b"', LONG: long });
  await finish(await requestByForm("set env dotenv --from-env-file app.env", "A=007\nB=x y"));
  assert.match(JSON.stringify(live("Deployment", "dotenv")), /"A","value":"007"\},\{"name":"B","value":"x y"/);
});
