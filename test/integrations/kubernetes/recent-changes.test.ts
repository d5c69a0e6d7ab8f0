// Tests that the recent-changes buffer is small, bounded and free of noise, and reports its gaps.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type JsonObject, listAt, mapAt } from "../../../src/core/json/json.ts";
import type { ChangesQuery, RecentChange } from "../../../src/core/ports/recent-changes.ts";
import { RecentChanges } from "../../../src/integrations/kubernetes/recent/recent.ts";
import { visibleChanges } from "../../../src/integrations/kubernetes/recent/visibility.ts";
import { eventually, HandClock } from "../../support/hand-clock.ts";
import { openScriptedAdapter } from "../../support/scripted-adapter.ts";
import { sendJson } from "../../support/scripted-cluster.ts";

const all: ChangesQuery = { since: 0, namespace: null };
const minute = 60_000;

let version = 0;
interface Written {
  readonly at: number;
  readonly by?: string;
  readonly createdAt?: number;
  readonly more?: JsonObject;
}

/** An object's metadata as it stands after a write. */
function written(name: string, { at, by = "deploy-bot", createdAt = at, more = {} }: Written): JsonObject {
  version += 1;
  const time = (ms: number): string => new Date(Math.trunc(ms / 1_000) * 1_000).toISOString();
  const managedFields = [{ manager: by, operation: "Update", time: time(at), fieldsV1: { "f:data": {} } }];
  const words = { resourceVersion: String(version), creationTimestamp: time(createdAt), managedFields };
  return { metadata: { name, namespace: "shop", ...words, ...more } };
}

function begun(clock = new HandClock(), text = "") {
  const recent = new RecentChanges(() => clock.now());
  recent.restore(text);
  const [configMaps, secrets] = [recent.settingSink("ConfigMap"), recent.settingSink("Secret")];
  const list = (...objects: readonly JsonObject[]): void => {
    for (const sink of [configMaps, secrets]) sink.listing();
    for (const object of objects) configMaps.put(object);
    for (const sink of [configMaps, secrets]) sink.listed();
  };
  const told = (): readonly string[] => recent.seen(all).changes.map(words);
  return { clock, recent, configMaps, secrets, list, told };
}

const words = ({ name, what, times, by }: RecentChange): string =>
  `${name} ${what}${times === 1 ? "" : ` ${times} times`}${by === null ? "" : ` by ${by}`}`;

test("what is written every few seconds is one change with a count, and again one after a pause", () => {
  const { clock, configMaps, list, told, recent } = begun();
  list(written("busy", { at: 0 }));
  const start = clock.now() + 5_000;
  for (let index = 0; index < 40; index += 1) {
    clock.advance(5_000);
    configMaps.put(written("busy", { at: clock.now() }));
  }
  assert.deepEqual(told(), ["busy changed 40 times by deploy-bot"]);
  assert.equal(recent.seen(all).changes[0]?.firstAt, start);
  clock.advance(20 * minute);
  configMaps.put(written("busy", { at: clock.now(), by: "kubectl-edit" }));
  assert.deepEqual(told(), ["busy changed by kubectl-edit", "busy changed 40 times by deploy-bot"]);
});

test("somebody is named only where the object tells it of this very change", () => {
  const { clock, configMaps, list, told } = begun();
  list(written("settings", { at: 0 }));
  clock.advance(minute);
  const earlier = written("settings", { at: 0 });
  configMaps.put(earlier);
  // An entry that is taken away leaves every manager's time as it was.
  assert.deepEqual(told(), ["settings changed"]);
});

test("a write in the same second as the previous one is named too", () => {
  const { clock, configMaps, list, told } = begun();
  list();
  const first = written("settings", { at: clock.now() });
  configMaps.put(first);
  const second = written("settings", { at: clock.now(), by: "kubectl-edit" });
  const managedFields = [first, second].flatMap((one) => listAt(one, "metadata", "managedFields"));
  configMaps.put({ metadata: { ...mapAt(second, "metadata"), managedFields } });
  assert.deepEqual(told(), ["settings changed by kubectl-edit", "settings created by deploy-bot"]);
});

test("changes of one millisecond are listed newest first, also after each restart", () => {
  let bot = begun();
  bot.list();
  for (const name of ["first", "second", "third"]) bot.configMaps.put(written(name, { at: bot.clock.now() }));

  for (let restarts = 0; restarts < 3; restarts += 1) {
    assert.deepEqual(
      bot.recent.seen(all).changes.map(({ name }) => name),
      ["third", "second", "first"],
    );
    bot = begun(bot.clock, bot.recent.toText(bot.clock.now()));
  }
});

test("a repeat is newer than another change of the same millisecond, also for a person who sees only some kinds", async () => {
  const { clock, configMaps, secrets, list, recent } = begun();
  list(written("settings", { at: 0 }));
  clock.advance(minute);
  configMaps.put(written("settings", { at: clock.now() }));
  clock.advance(minute);
  configMaps.put(written("other", { at: clock.now() }));
  secrets.put(written("token", { at: clock.now() }));
  configMaps.put(written("settings", { at: clock.now() }));

  const reviews = { allowed: async ({ resource }) => resource !== "nodes" };
  const { changes } = await visibleChanges(reviews, recent.seen(all), all);

  assert.deepEqual(
    changes.map(({ name, times }) => `${name} ${times}`),
    ["settings 2", "token 1", "other 1"],
  );
});

test("leaders, the certificates of every namespace and what a list repeats are no changes", () => {
  const { clock, configMaps, list, told } = begun();
  const same = written("settings", { at: 0 });
  list(same);
  clock.advance(minute);
  const leader = { "control-plane.alpha.kubernetes.io/leader": "{}" };
  configMaps.put(written("controller-leader", { at: clock.now(), more: { annotations: leader } }));
  configMaps.put(written("kube-root-ca.crt", { at: clock.now() }));
  list(same);
  assert.deepEqual(told(), []);
});

test("beyond its bound the oldest changes go, and that is said; after a day all go", () => {
  const { clock, configMaps, list, recent } = begun();
  list();
  for (let index = 0; index < 6_000; index += 1) {
    clock.advance(1_000);
    configMaps.put(written(`made-${index}`, { at: clock.now() }));
  }
  const { changes, droppedUntil } = recent.seen(all);
  assert.ok(changes.length >= 5_000 && changes.length <= 5_500, String(changes.length));
  assert.equal(changes[0]?.name, "made-5999");
  assert.ok(droppedUntil !== null && droppedUntil < (changes.at(-1)?.at ?? 0));
  clock.advance(25 * 60 * minute);
  assert.deepEqual(recent.seen(all).changes, []);
  assert.equal(recent.seen(all).droppedUntil, null);
});

test("Guarantee (kubernetes): The “changes” command says since when its history is complete, even after a restart or a lost watch", () => {
  const first = begun();
  assert.equal(first.recent.seen(all).gaplessSince, null);
  first.list(written("settings", { at: 0 }), written("gone", { at: 0 }));
  const start = first.clock.now();
  first.clock.advance(minute);
  first.configMaps.put(written("settings", { at: first.clock.now() }));
  assert.equal(first.recent.seen(all).gaplessSince, start);
  const kept = first.recent.toText(first.clock.now());

  first.clock.advance(minute);
  const missed = written("settings", { at: first.clock.now(), createdAt: 0, by: "kubectl-edit" });
  first.clock.advance(minute);
  const second = begun(first.clock, kept);
  assert.equal(second.recent.seen(all).gaplessSince, null);
  second.list(missed);
  // The object itself tells of its last change; a deletion in between nobody tells.
  assert.deepEqual(second.told(), ["settings changed by kubectl-edit", "settings changed by deploy-bot"]);
  assert.equal(second.recent.seen(all).gaplessSince, first.clock.now());

  second.clock.advance(minute);
  second.list();
  assert.equal(second.told()[0], "settings deleted");
  assert.equal(second.recent.seen(all).gaplessSince, second.clock.now());
});

test("what changed while the cluster could not be heard is told by the next run", () => {
  const first = begun();
  first.list(written("settings", { at: 0 }));
  const heard = first.clock.now();
  first.clock.advance(5 * minute);
  const next = begun(first.clock, first.recent.toText(heard));
  next.list(written("settings", { at: heard + minute, createdAt: 0 }));
  assert.deepEqual(next.told(), ["settings changed by deploy-bot"]);
});

test("at the first start the last change of each object is known, and not told again after the next one", () => {
  const clock = new HandClock();
  const hourAgo = clock.now() - 60 * minute;
  const objects = [written("settings", { at: hourAgo, createdAt: 0 }), written("old", { at: 0 })];
  const first = begun(clock);
  first.list(...objects);
  assert.deepEqual(first.told(), ["settings changed by deploy-bot"]);
  assert.equal(first.recent.seen(all).changes[0]?.at, hourAgo);
  clock.advance(minute);
  const second = begun(clock, first.recent.toText(clock.now()));
  second.list(...objects);
  assert.deepEqual(second.told(), ["settings changed by deploy-bot"]);
  assert.deepEqual(begun(clock, '{"changes":[{"what":"broken"},7]}').told(), []);
});

test("what the bot may no longer list was not deleted, and is named as not watched", () => {
  const { configMaps, list, told, recent } = begun();
  list(written("settings", { at: 0 }));
  configMaps.listing();
  configMaps.forbidden();
  configMaps.listed();
  assert.deepEqual(told(), []);
  assert.deepEqual(recent.seen(all).unwatched, ["configmaps"]);
});

test("twenty thousand ConfigMaps take less than 8 MB", () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  const { configMaps, told } = begun();
  collect();
  const before = process.memoryUsage().heapUsed;
  configMaps.listing();
  for (let index = 0; index < 20_000; index += 1) {
    const text = JSON.stringify(written(`settings-of-service-${index}`, { at: 0 }));
    configMaps.put(JSON.parse(text) as JsonObject);
  }
  configMaps.listed();
  collect();
  const kept = process.memoryUsage().heapUsed - before;
  assert.ok(kept < 8_000_000, `${kept} bytes`);
  assert.deepEqual(told(), []);
});

test("Guarantee (secrets): The bot requests only the metadata of the ConfigMaps and Secrets that it watches for changes", async () => {
  const at = await openScriptedAdapter();
  try {
    at.server.script(({ path }, response) => {
      if (!path.endsWith("/selfsubjectaccessreviews")) return false;
      return sendJson(response, 201, { status: { allowed: true } });
    });
    at.clusters.start();
    const asked = () => at.server.heard.filter(({ path }) => /\/(configmaps|secrets)$/.test(path));
    await eventually(() => asked().filter(({ query }) => query.get("watch") === "true").length === 2);
    assert.deepEqual(
      [...new Set(asked().map(({ headers }) => headers.accept))].sort(),
      ["", "List"].map((form) => `application/json;as=PartialObjectMetadata${form};g=meta.k8s.io;v=v1`),
    );
  } finally {
    await at.close();
  }
});

test("without the right to watch Secrets the bot does not try", async () => {
  const at = await openScriptedAdapter();
  try {
    at.server.script(({ path, body }, response) => {
      if (!path.endsWith("/selfsubjectaccessreviews")) return false;
      return sendJson(response, 201, { status: { allowed: !body.includes('"secrets"') } });
    });
    at.clusters.start();
    await eventually(() => at.server.heard.some(({ path }) => path === "/api/v1/configmaps"));
    // Certificates and Rollouts, which this cluster lacks, are asked for again after the same time.
    await eventually(() => at.clock.waits.filter((ms) => ms === 600_000).length === 3);
    const seen = await at.cluster.changes(all);
    assert.ok("unwatched" in seen);
    assert.deepEqual(seen.unwatched, ["secrets"]);
    assert.ok(!at.server.heard.some(({ path }) => path === "/api/v1/secrets"));
  } finally {
    await at.close();
  }
});

test("a new last-applied annotation is no change, though it raises the generation", () => {
  const { recent, told } = begun();
  const sink = recent.workloadSink({ kind: "Deployment", resource: "deployments" });
  const annotated = (generation: number, key: string) =>
    written("web", { at: 0, more: { generation, annotations: { [key]: String(generation) } } });
  sink.listing();
  sink.put(annotated(1, "kubectl.kubernetes.io/last-applied-configuration"));
  sink.listed();
  sink.put(annotated(2, "kubectl.kubernetes.io/last-applied-configuration"));
  assert.deepEqual(told(), []);
  sink.put(annotated(3, "owner"));
  assert.deepEqual(told(), ["web changed"]);
});
