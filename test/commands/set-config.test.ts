// Tests what `set config` plans: who uses the keys, who restarts, the slips that it refuses, and its undo.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, test } from "node:test";
import * as fc from "fast-check";
import { rolloutDefinition } from "../../demo/cluster/seed/rollouts.ts";
import { fieldLines } from "../../src/changes/object.ts";
import { attachedFile, withLineEnds } from "../../src/commands/cluster/config/file.ts";
import { findJsonError } from "../../src/commands/cluster/config/syntax.ts";
import { setConfig } from "../../src/commands/cluster/set-config.ts";
import { tryJson } from "../../src/core/json/read-json.ts";
import { objectChanges, type Plan } from "../../src/core/records/plan.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { formatKeyValues } from "../../src/core/verbs/key-values.ts";
import { commandText } from "../../src/dispatch/resolve/command-text.ts";
import { hasReloaded, willReload } from "../../src/kubernetes/reloader.ts";
import { byEnv, byEnvFrom, byVolume, configMap, podSpec, user } from "../support/config-maps.ts";
import { openVerbHarness } from "./harness.ts";

const auto = { "reloader.stakater.com/auto": "true" };
const items = (...keys: readonly string[]) => ({ items: keys.map((key) => ({ key, path: `conf/${key}` })) });
const projected = { volumes: [{ name: "settings", projected: { sources: [{ configMap: { name: "all" } }] } }] };
const setUp = { name: "set-up", image: "registry.example/web:v1", ...byVolume("all").container };
const appYaml = "currency: EUR\npassword: hunter2-hunter2\nretries: 3\n";
const owner = { apiVersion: "kafka.strimzi.io/v1", kind: "Kafka", name: "bus", uid: "1", controller: true };

const harness = await openVerbHarness({}, [
  rolloutDefinition,
  configMap("all", { A: "1", B: "2", C: "3" }),
  user("env-a", byEnv("all", "A")),
  user("env-b", byEnv("all", "B")),
  user("env-c", byEnv("all", "C", { optional: true })),
  user("env-from", byEnvFrom("all"), { kind: "StatefulSet" }),
  user("shadowed", { container: { ...byEnvFrom("all").container, env: [{ name: "A", value: "0" }] } }),
  user("volume", byVolume("all"), { kind: "DaemonSet" }),
  user("projected", { ...byVolume("all"), pod: projected }),
  user("sub-path-a", byVolume("all", { mount: { subPath: "A" } })),
  user("items-b", byVolume("all", { source: items("B") })),
  user("init", { pod: { ...byVolume("all").pod, initContainers: [setUp] } }),
  user("unmounted", { pod: byVolume("all").pod }),
  user("canary", byEnvFrom("all"), { kind: "Rollout" }),
  user("nightly", byEnvFrom("all"), { kind: "CronJob" }),
  user("bare", byEnvFrom("all"), { kind: "Pod" }),
  user("paused", byEnvFrom("all"), { spec: { paused: true } }),
  user("reloaded", byEnv("all", "B"), { annotations: auto }),
  user("checksum", byEnv("all", "A"), { podAnnotations: { "checksum/config": "abc" } }),
  configMap("files", {
    "app.yaml": appYaml,
    "app.json": '{"a": 1}',
    flags: "[1]",
    "old.json": "{",
    DB_PASSWORD: "hunter2-hunter2",
  }),
  configMap("binary", {}, { binaryData: { logo: "AAAA" } }),
  configMap("fixed", { A: "1" }, { immutable: true }),
  configMap("owned", { A: "1" }, { metadata: { name: "owned", namespace: "shop", ownerReferences: [owner] } }),
  configMap("aws-auth", { mapUsers: "[]" }),
  configMap("made-2456789bcd", { A: "1" }),
  configMap("made-bcdfghkmt2", { A: "2" }),
  user("made", byEnvFrom("made-bcdfghkmt2")),
  configMap("jobs", { A: "1" }),
  user("reloaded-job", byEnvFrom("jobs"), { kind: "CronJob", annotations: auto }),
]);
after(() => harness.close());

async function plan(text: string): Promise<Plan> {
  const planned = await harness.plan(`set config ${text}`);
  return isRefusal(planned) ? assert.fail(`${planned.message} ${planned.hint}`) : planned;
}

async function effects(text: string) {
  const [goal] = (await plan(text)).goals;
  assert.equal(goal?.kind, "config");
  return Object.fromEntries(goal.users.map(({ object, effect }) => [object.name, effect]));
}

const restarted = ["env-a", "env-from", "sub-path-a", "init", "canary", "checksum"];
const always = { nightly: "next-run", reloaded: "reloader" };
const withEffect = (effect: string, names: readonly string[]) => Object.fromEntries(names.map((one) => [one, effect]));

test("only the users of the changed keys count, and whatever Reloader restarts", async () => {
  assert.deepEqual(await effects("all A=9"), {
    ...withEffect("restart", [...restarted, "volume", "projected"]),
    ...withEffect("blocked", ["bare", "paused"]),
    ...always,
  });
});

test("--restart needed leaves refreshed files to the kubelet, and none restarts nothing", async () => {
  const files = withEffect("files", ["volume", "projected"]);
  assert.deepEqual(await effects("all A=9 --restart needed"), {
    ...withEffect("restart", restarted),
    ...withEffect("blocked", ["bare", "paused"]),
    ...files,
    ...always,
  });
  const keeping = withEffect("keeps", [...restarted, "bare", "paused"]);
  assert.deepEqual(await effects("all A=9 --restart none"), { ...keeping, ...files, ...always });
});

test("the policy gets each user, and each restart with its risks", async () => {
  const { affected = [], risks, highlights = [] } = await plan("all A=9");
  const names = (restarts: true | undefined) =>
    affected.filter((one) => one.restarts === restarts).map(({ object }) => object.name);
  assert.deepEqual(names(true).toSorted(), [...restarted, "volume", "projected", "reloaded"].toSorted());
  assert.deepEqual(names(undefined).toSorted(), ["bare", "nightly", "paused"]);
  assert.equal(risks.filter(({ kind }) => kind === "all-pods-restart").length, names(true).length);
  const card = highlights.join("\n");
  assert.match(card, /Reloader restarts Deployment reloaded \(reads none of these keys\)/);
  assert.match(card, /A variable in env overrides A in Deployment shadowed/);
  assert.match(card, /files of DaemonSet volume, Deployment projected, .* add --restart needed/);
});

test("a run that Reloader starts is decided as a run", async () => {
  const [run] = [(await plan("jobs A=2")).alsoDecidedAs].flat();
  assert.deepEqual([run?.verb, run?.args], ["run", { target: "production:shop/cronjobs.batch/reloaded-job" }]);
});

test("Guarantee (approvals): A new user of a ConfigMap voids the approval of its change", async () => {
  const { digest } = await plan("jobs A=2 --restart none");
  harness.sample.objects.put(user("other-key", byEnv("jobs", "B", { optional: true })));
  assert.equal((await plan("jobs A=2 --restart none")).digest, digest);
  harness.sample.objects.put(user("newcomer", byEnvFrom("jobs")));
  assert.notEqual((await plan("jobs A=2 --restart none")).digest, digest);
});

test("Guarantee (policy): A ConfigMap is not changed unless all of its possible users could be listed", async () => {
  harness.sample.failNext({ path: /\/cronjobs$/ }, { status: 403 });
  const refusal = await harness.plan("set config files X=1");
  assert.match(isRefusal(refusal) ? refusal.message : "planned", /can't tell who uses .* cronjobs\.batch in shop/);
});

const value = (key: string, text: string) => formatKeyValues([{ key, value: text }]);
const refusals: readonly (readonly [string, RegExp])[] = [
  ["all A-", /Without the key A, the pods of .*env-a.*sub-path-a/],
  ["all B-", /Without the key B, the pods of .*items-b/],
  ["all D-", /has no key D/],
  ["all A=1", /has these values already/],
  ["all ..a=1", /can't be a key of a ConfigMap/],
  ["all A=2 --restart some", /takes all, needed or none/],
  ["all A=2 --undo r-4k7m2qx", /takes its keys and values from the request/],
  ["all --undo r-4k7m2qx", /no such request/],
  ["all A=2 --from-file B", /No file is attached for B/],
  [`files ${value("app.json", '{\n  "a": 1,\n}')}`, /holds valid JSON.* line 3, column 1: a key/],
  ["files flags=[1,]", /holds valid JSON.* line 1, column 4/],
  [`files ${value("app.yaml", "a: 1\nb: 2\n  c: 3\n")}`, /holds valid YAML.* line 2, column 4/],
  [`files ${value("app.yaml", "a: 1\na: 2\n")}`, /holds valid YAML.* line 2, column 1/],
  ["binary logo=x", /is in the binaryData/],
  ["binary logo-", /is in the binaryData/],
  ["fixed A=2", /is immutable/],
  ["owned A=2", /Kafka bus controls/],
  ["shop/secret/checkout-database a=b", /must not pass through Slack/],
  ["env-a A=2", /is a Deployment, not a ConfigMap\. It uses .*all/],
  ["deployment/env-a A=2", /It uses .*all/],
  ["nightly A=2", /is a CronJob/],
];
for (const [text, expected] of refusals)
  test(`set config ${text} is refused`, async () => {
    const refusal = await harness.plan(`set config ${text}`);
    assert.match(isRefusal(refusal) ? refusal.message : "planned", expected);
  });

test("an optional key can be removed, and what was not valid only gets a line", async () => {
  assert.equal((await effects("all C-"))["env-c"], "restart");
  assert.match((await plan("files old.json=[")).highlights?.join() ?? "", /old\.json is not valid JSON, at line 1/);
  assert.match((await plan("all a=1")).highlights?.join() ?? "", /a is a new key\. A stays/);
});

test("a name without its hash means the generation that is used, also beside a workload of that name", async () => {
  assert.match((await plan("made A=3")).title, /ConfigMap made-bcdfghkmt2 /);
});

test("the map of a cluster's rights is a high risk", async () => {
  assert.deepEqual(
    (await plan("aws-auth mapUsers=[1]")).risks.map(({ kind, level }) => [kind, level]),
    [["rbac-change", "high"]],
  );
});

test("Guarantee (secrets): The card and the undo of a changed ConfigMap show no secret of its old text", async () => {
  const file = await plan(`files ${value("app.yaml", "currency: USD\nretries: 3\n")}`);
  const lines = objectChanges(file.changes).flatMap((change) => fieldLines(change));
  assert.deepEqual(
    lines.map((line) => line.replace(/\*\*\*.*/, "***")),
    ['data["app.yaml"]:', "- currency: EUR", "- password: ***", "+ currency: USD"],
  );
  for (const { undo, title, highlights, sets } of [file, await plan("files DB_PASSWORD-")]) {
    assert.deepEqual(undo.kind === "command" && Object.keys(undo.invocation.args), ["target", "undo"]);
    assert.doesNotMatch(JSON.stringify([undo, title, highlights, sets]), /hunter2/);
  }
});

test("the undo spells short values, and keeps --restart", async () => {
  const { undo } = await plan("all A=9 D=4 --restart none");
  const args = { target: "production:shop/configmap/all", data: "A=1 D-", restart: "none" };
  assert.deepEqual(undo.kind === "command" && undo.invocation.args, args);
});

test("a file gets the line ends of the value that it replaces", () => {
  for (const text of ["a\nb\n", "a\nb", "\uFEFFa\r\nb\r\n", "a\rb\r"]) {
    assert.equal(withLineEnds(text, "x\n"), "a\nb\n");
    assert.equal(withLineEnds(text, "x\r\ny\r\n"), "a\r\nb\r\n");
    assert.equal(withLineEnds(text, "x"), "a\nb");
  }
});

test("an attachment needs one key, and is checked like a typed value", () => {
  assert.deepEqual(attachedFile.insert({ data: "A=1 B=''" }, "x"), { data: "A=1 B=x", fromFile: "B" });
  assert.deepEqual(attachedFile.insert({ data: "app.yaml" }, "x"), { data: "app.yaml=x", fromFile: "app.yaml" });
  const refused = (typed: Record<string, string>, text: string) => String(attachedFile.insert(typed, text).message);
  assert.match(refused({ data: "A=1" }, "x"), /which key/);
  assert.match(refused({ fromFile: "A" }, "\uFEFF\r\n"), /is empty/);
  assert.match(refused({ data: "A=1", fromFile: "A" }, "x"), /given twice/);
  assert.match(refused({ fromFile: "A" }, "a\u202eb"), /invisible character/);
  assert.match(refused({ fromFile: "A" }, "x".repeat(100_001)), /at most 100000/);
});

test("a repeated command asks for a long file again", () => {
  const typed = { target: "all", data: `A=1 B=${"x".repeat(2_000)}`, fromFile: "B" };
  assert.equal(commandText(setConfig, typed), "set config all A=1 --from-file B");
});

test("the JSON check agrees with the runtime's parser", async () => {
  const marks = fc.constantFrom(...'{}[],:"\\ \n0-1.eatu', "true", "null", '"a"');
  const edited = fc
    .tuple(fc.json({ maxDepth: 3 }), fc.nat(30), fc.nat(1), fc.oneof(marks, fc.constant("")))
    .map(([text, at, cut, mark]) => text.slice(0, at) + mark + text.slice(at + cut));
  await fc.assert(
    fc.property(edited, (text) => (findJsonError(text) === null) === (tryJson(text) !== undefined)),
    { numRuns: 1_000 },
  );
});

const [byName, search] = ["configmap.reloader.stakater.com/reload", "reloader.stakater.com/search"];
const reloaderRows = [
  { own: auto, reloads: true },
  { own: auto, isUser: false, reloads: false },
  { own: { "configmap.reloader.stakater.com/auto": "True" }, reloads: true },
  { own: { "secret.reloader.stakater.com/auto": "true" }, reloads: false },
  { pod: auto, reloads: true },
  { own: { "reloader.stakater.com/auto": "false" }, pod: auto, reloads: false },
  { own: { [byName]: "other, a.+" }, isUser: false, reloads: true },
  { own: { [byName]: "al,(" }, reloads: false },
  { own: { [search]: "true" }, reloads: false },
  { own: { [search]: "true" }, map: { "reloader.stakater.com/match": "true" }, reloads: true },
  { own: auto, map: { "reloader.stakater.com/ignore": "true" }, reloads: false },
  { own: { ...auto, "configmaps.exclude.reloader.stakater.com/reload": "x, all" }, reloads: false },
];
test("Reloader's annotations are read as it reads them", () => {
  for (const { own = {}, pod = {}, map = {}, isUser = true, reloads } of reloaderRows) {
    const workload = {
      object: { metadata: { annotations: own } },
      template: { metadata: { annotations: pod } },
      isUser,
    };
    assert.equal(
      willReload(workload, { metadata: { name: "all", annotations: map } }),
      reloads,
      JSON.stringify([own, pod, map]),
    );
  }
});

test("only the hash of the present values shows that Reloader has acted", () => {
  const hash = createHash("sha1").update("A=1;B=2").digest("hex");
  const spec = podSpec({ container: { env: [{ name: "STAKATER_ALL_CONFIGMAP", value: hash }] } });
  const annotations = { "reloader.stakater.com/last-reloaded-from": JSON.stringify({ hash }) };
  for (const template of [{ spec }, { metadata: { annotations } }]) {
    assert.equal(hasReloaded({ spec: { template } }, configMap("all", { B: "2", A: "1" })), true);
    assert.equal(hasReloaded({ spec: { template } }, configMap("all", { B: "3", A: "1" })), false);
  }
});

test("a new key that is a setting in one of the files points to that file", async () => {
  const lines = async (pair: string) => (await plan(`files ${pair}`)).highlights?.join("\n") ?? "";
  assert.match(await lines("RETRIES=5"), /RETRIES looks like a setting in app\.yaml\..* --from-file app\.yaml\./);
  assert.match(await lines("a=2"), /a looks like a setting in app\.json/);
  assert.doesNotMatch(await lines("EUR=1 hunter2-hunter2=1 flags=[2]"), /looks like/);
  assert.match(JSON.stringify(await harness.plan("set config files retries-")), /has no key retries\..* in app\.yaml/);
});
