// Tests what the bot says and does when several changes reach one workload.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { selectorOf } from "../../demo/cluster/seed/workload.ts";
import { dayMs, minuteMs } from "../../src/core/time/duration.ts";
import { pruneHistories } from "../../src/dispatch/history/prune.ts";
import { requestIn, sendCommand } from "../support/chat.ts";
import {
  declareIncident,
  lineOf,
  pressLabel,
  startIncidentTestEnv,
  waitForEphemeral,
  waitForPost,
  withIncidents,
} from "../support/incidents.ts";
import { pause } from "../support/pause.ts";
import { shop } from "../support/scenario-steps.ts";
import { ana, eve, withStore } from "../support/test-env.ts";
import { crashOnePod, podsOf, seedHealthy, setImage, writtenTo } from "../support/undo-if-worse.ts";

const atOnce = {
  name: "at-once",
  when: { verbs: ["set image", "set env", "set config", "scale", "restart", "apply", "patch", "delete"] },
  allow: true,
  replaces: "two-people",
};

/** `web` mounts the ConfigMap `settings`, and calls `postgres` by the Service `db`. */
async function arrive(t, { clockBehindMs = 0, window = "1m" } = {}) {
  const env = await startIncidentTestEnv(t, {
    clockBehindMs,
    config: (text) => `${withIncidents({}, [atOnce])(text)}afterChange: { window: ${window} }\n`,
  });
  const { objects } = env.cluster;
  await env.stopBot();
  objects.put({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { namespace: "shop", name: "settings" },
    data: { MODE: "fast" },
  });
  const spec = { selector: selectorOf("postgres"), ports: [{ port: 5432 }] };
  objects.put({ apiVersion: "v1", kind: "Service", metadata: { namespace: "shop", name: "db" }, spec });
  await Promise.all(["web", "postgres"].map((name) => seedHealthy(env, name)));
  const [container] = objects.get(shop("web")).spec.template.spec.containers;
  const uses = {
    env: [{ name: "DATABASE_URL", value: "postgres://app:Zq17vK7mTx4Rw9Lp@db:5432/shop" }],
    volumeMounts: [{ name: "settings", mountPath: "/etc/web" }],
  };
  const volumes = [{ name: "settings", configMap: { name: "settings" } }];
  objects.edit(shop("web"), { spec: { template: { spec: { containers: [{ ...container, ...uses }], volumes } } } });
  while (podsOf(env, "web").some((pod) => pod.spec.containers[0].env === undefined)) await pause();
  await env.start();
  const change = async (user, command) => {
    const id = requestIn(await sendCommand(env, user, command));
    await waitForPost(env, "#general", new RegExp(`is done and verified .${id}`));
    return id;
  };
  return { env, change, release: () => change(ana, `${setImage("web", "v2")} --undo-if-worse`) };
}

const manifest = (kind, name, MODE) => ({
  apiVersion: "v1",
  kind,
  metadata: { namespace: "shop", name },
  data: { MODE },
});

async function applyAs(env, user, objects) {
  const { slack } = env;
  while (slack.modalsOf(user).length > 0) await slack.as(user).closeModal();
  await slack.as(user).command("#general", "/ops", "apply --cluster production --conflicts take");
  await slack.waitForModal(user);
  await slack.as(user).submit({ manifest: objects.map((object) => JSON.stringify(object)).join("\n---\n") });
  const names = objects.map(({ kind, metadata }) => `(?=[^(]*${kind} ${metadata.name})`).join("");
  return waitForPost(env, "#general", new RegExp(`Apply${names}.*is done and verified`));
}

describe("several changes", { concurrency: 3 }, () => {
  for (const command of ["set config shop/settings MODE=broken --restart needed", "scale shop/postgres 1"])
    test(`a release is not undone for harm after “${command}”, and both are named with their undo`, async (t) => {
      const { env, change, release } = await arrive(t);
      const [first, second] = [await release(), await change(eve, command)];
      await env.stopBot();
      crashOnePod(env, "web");
      await env.start();
      const told = await waitForPost(
        env,
        "#general",
        new RegExp(`Trouble after ${first}.*Possible causes.*${first}.*${ana}.*${second}.*${eve}`),
      );
      assert.match(lineOf(told), new RegExp(`Undo ${first}.*Undo ${second}`));
      assert.match(await sendCommand(env, ana, "diagnose shop/web"), new RegExp(`Undo ${first}.*Undo ${second}`, "s"));
      await waitForEphemeral(env, eve, /MODE=fast|postgres 2/, () => pressLabel(env, eve, told, `Undo ${second}`));
      assert.deepEqual(writtenTo(env, "web"), ["v2"]);
      assert.deepEqual(env.faults, []);
    });

  test("after a restart, the bot's own write is no further change, though the cluster's clock is ahead", async (t) => {
    const { env, change, release } = await arrive(t, { clockBehindMs: 4_000 });
    await release();
    const second = await change(eve, "set config shop/settings MODE=broken --restart needed");
    await env.stopBot();
    env.clock.jump(4_000);
    env.cluster.objects.backdate({ ...shop("settings"), kind: "ConfigMap" }, Date.now() - dayMs);
    crashOnePod(env, "web");
    await env.start();
    const told = lineOf(await waitForPost(env, "#general", /Trouble after.*Possible causes/));
    assert.doesNotMatch(told, /not shown here|was changed/);
    assert.match(told, new RegExp(`Undo ${second}`));
  });

  test("kubectl's write in the instant after the bot's apply is another change", async (t) => {
    const { env, release } = await arrive(t);
    await release();
    const { objects } = env.cluster;
    const stopListening = objects.onChange(({ data }) => {
      if (data?.MODE !== "slow") return;
      stopListening();
      setImmediate(() => objects.edit({ ...shop("settings"), kind: "ConfigMap" }, { data: { POOL: "0" } }, "kubectl"));
    });
    await applyAs(env, eve, [manifest("ConfigMap", "settings", "slow")]);
    crashOnePod(env, "web");

    await waitForPost(env, "#general", /Trouble after.*Possible causes/);
    assert.match(await sendCommand(env, ana, "diagnose shop/web"), /ConfigMap settings in shop was changed/);
  });

  test("an apply of several objects offers the undo of all, though the cluster's clock was minutes ahead", async (t) => {
    const clockBehindMs = 3 * minuteMs;
    const { env, release } = await arrive(t, { clockBehindMs, window: "10m" });
    await release();
    const file = [manifest("ConfigMap", "other", "new"), manifest("ConfigMap", "settings", "broken")];
    const id = requestIn(lineOf(await applyAs(env, eve, file)));
    await env.stopBot();
    env.clock.jump(clockBehindMs);
    env.cluster.objects.backdate({ ...shop("settings"), kind: "ConfigMap" }, Date.now() - dayMs);
    crashOnePod(env, "web");
    await env.start();
    const told = await waitForPost(env, "#general", new RegExp(`Trouble after.*Undo ${id}`));
    assert.doesNotMatch(lineOf(told), /not shown here|was changed/);
    const answer = await waitForEphemeral(env, eve, /!(undo|apply) /, () => pressLabel(env, eve, told, `Undo ${id}`));
    await sendCommand(env, eve, /!((undo|apply) .*)/.exec(lineOf(answer))[1]);
    await waitForPost(env, "#general", new RegExp(`Undo of ${id}.*is done and verified`));
    const dataOf = (name) => env.cluster.objects.get({ ...shop(name), kind: "ConfigMap" })?.data.MODE;
    assert.deepEqual(["settings", "other"].map(dataOf), ["fast", undefined]);
  });

  test("an apply offers its undo, unless that would show a value which has moved into a Secret", async (t) => {
    const { env } = await arrive(t);
    const value = "plain-looking-words";
    const card = await applyAs(env, eve, [manifest("ConfigMap", "one", value), manifest("ConfigMap", "two", "b")]);
    assert.match(JSON.stringify(card), /undo r-\w+ --dry-run/);
    const moved = await applyAs(env, eve, [
      manifest("ConfigMap", "one", "gone"),
      manifest("Secret", "one", btoa(value)),
    ]);
    await env.stopBot();
    const { plan } = await withStore(env.directory, (store) => store.requests.get(requestIn(lineOf(moved))));
    assert.equal(plan.applied.hasUndo, false);
  });

  test("a NetworkPolicy from outside is named beside the release", async (t) => {
    const { env, release } = await arrive(t);
    env.cluster.objects.backdate(shop("web"), Date.now() - dayMs);
    await release();
    const spec = { podSelector: { matchLabels: selectorOf("postgres") }, policyTypes: ["Ingress"] };
    env.cluster.objects.put({
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { namespace: "shop", name: "closed" },
      spec,
    });
    crashOnePod(env, "web");
    await waitForPost(
      env,
      "#general",
      /Trouble after.*another change may be the cause.*(NetworkPolicy closed|not shown here)/,
    );
    assert.match(await sendCommand(env, ana, "diagnose shop/web"), /NetworkPolicy closed in shop was changed/);
    assert.deepEqual(writtenTo(env, "web"), ["v2"]);
  });

  test("Guarantee (incidents): A private change that may have done harm stops an undo, and is named only in its incident", async (t) => {
    const { env, release } = await arrive(t);
    const { room } = await declareIncident(env, "a leak --private", eve);
    const first = await release();
    await env.slack.as(eve).command(room, "/ops", "scale shop/postgres 1");
    const hidden = requestIn((await waitForPost(env, room, /Scale postgres.*one and verified/)).text);
    crashOnePod(env, "web");
    await waitForPost(env, "#general", /Trouble after.*A change that is not shown here/);
    await waitForPost(env, room, new RegExp(`${eve}.*${hidden}.*this change may be the cause`));
    const answers = [await sendCommand(env, ana, `request ${first}`), await sendCommand(env, ana, "diagnose shop/web")];
    assert.doesNotMatch(
      JSON.stringify([answers, env.slack.messages("#general")]),
      new RegExp(`${hidden}|Scale postgres`),
    );
    assert.deepEqual(writtenTo(env, "web"), ["v2"]);
  });

  test("Guarantee (secrets): A workload's history holds no value, and is removed when it is old", async (t) => {
    const { env, change } = await arrive(t);
    const id = await change(ana, "set config shop/settings MODE=broken");
    crashOnePod(env, "web");
    await waitForPost(env, "#general", new RegExp(`Worse after ${id}.*${ana}.*pods restart`));
    assert.match(
      await sendCommand(env, ana, "diagnose shop/web"),
      new RegExp(`The trouble began after.*Undo ${id}`, "s"),
    );
    await env.stopBot();
    await withStore(env.directory, async (store) => {
      const after = (days) =>
        pruneHistories({ store, clock: { now: () => Date.now() + days * dayMs } }).then(store.workloads.all);
      const records = await after(7);
      assert.deepEqual(
        records.map(({ writes }) => writes.map(({ fields }) => fields)),
        [[["data.MODE"]]],
      );
      assert.doesNotMatch(JSON.stringify(records), /broken|fast|Zq17/);
      assert.deepEqual(await after(9), []);
    });
  });
});
