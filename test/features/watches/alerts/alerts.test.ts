// Tests the topic `alerts` through the whole bot, with the fakes of Alertmanager and Prometheus.

import assert from "node:assert/strict";
import { test } from "node:test";
import { cronJob } from "../../../../demo/cluster/seed/workload.ts";
import { fakeAlertmanager } from "../../../../demo/fakes/alertmanager/fake.ts";
import { loadFake } from "../../../../demo/fakes/index.ts";
import { putEndedJob } from "../../../../demo/quality/ended-job.ts";
import { minuteMs } from "../../../../src/core/time/duration.ts";
import { pollMs } from "../../../../src/features/watches/topics/alerts/poller.ts";
import { prometheus } from "../../../../src/integrations/prometheus/index.ts";
import { approve } from "../../../support/chat.ts";
import { fireAt, lineOf, pressLabel, waitForPost } from "../../../support/incidents.ts";
import { serveFake } from "../../../support/serve-fake.ts";
import { writeTemporaryFile } from "../../../support/temporary-file.ts";
import { ana, ben, finn } from "../../../support/test-env.ts";
import { channel, commandIn, errorsOf, labelsIn, startWatching, waitFor } from "../configured-watch.ts";

const startsAt = new Date(Date.now() - 10 * minuteMs).toISOString();
const reads = { name: "systems", when: { actions: "read", system: ["alertmanager", "prometheus"] }, allow: true };
const silences = { name: "silences", when: { actions: "change", system: "alertmanager" }, allow: true };

async function start(t, { watch, samples = [], rules = [reads, silences], others = [], hasSecond = false }) {
  const server = { fake: fakeAlertmanager(samples), isDown: false, uptime: "2026-01-01T00:00:00Z" };
  const answer = (call) => {
    if (server.isDown) return { status: 503 };
    return call.path === "/api/v2/status" ? { status: 200, body: { uptime: server.uptime } } : server.fake.answer(call);
  };
  const second = { fake: fakeAlertmanager([]) };
  const [api, secondApi, metrics] = await Promise.all([
    serveFake(t, { answer }, "nothing"),
    serveFake(t, { answer: (call) => second.fake.answer(call) }, "nothing"),
    serveFake(t, await loadFake(prometheus), "nothing"),
  ]);
  const section = ({ url, ca }) => [{ url, allowPrivateNetwork: true, caFile: writeTemporaryFile(t, "ca.pem", ca) }];
  const alertmanager = (hasSecond ? [api, secondApi] : [api])
    .flatMap(section)
    .map((one, index) => ({ ...one, name: `server-${index}` }));
  const env = await startWatching(t, {
    watch,
    rules,
    others,
    sections: { alertmanager, prometheus: section(metrics) },
  });
  const call = (method: string, body?: object) =>
    server.fake.answer({
      method,
      path: "/api/v2/alerts",
      query: new URLSearchParams(),
      headers: { "content-type": "application/json" },
      body,
    });
  const set = (labels: object, more = {}) => {
    const all = { namespace: "shop", severity: "warning", ...labels };
    call("POST", [{ labels: all, startsAt, ...more }]);
    const listed = call("GET").body.find((one) => JSON.stringify(one.labels) === JSON.stringify(all));
    return { ...listed, status: "firing" };
  };
  const polls = () => api.calls.filter(({ path, query }) => path === "/api/v2/alerts" && !query.has("filter")).length;
  /** Lets polls fall due until it is so. */
  const polled = (isSo: () => boolean) => waitFor(() => isSo() || (env.clock.expire(pollMs) ?? false));
  const shows = async (text: RegExp) => {
    await polled(() => env.about("").some((line) => text.test(line)));
    return env.says(text);
  };
  const twoPolls = (from = polls()) => polled(() => polls() >= from + 2);
  return {
    ...env,
    server,
    second,
    set,
    end: (labels: object) => set(labels, { endsAt: startsAt }),
    polls,
    shows,
    twoPolls,
  };
}

const requests = (more = "") => `sum(rate(http_requests_total{namespace="shop",service="checkout"${more}}[5m]))`;
const sample = (alertname: string, more = {}) => ({
  labels: { alertname, namespace: "shop", service: "checkout", severity: "warning" },
  summary: "31% of requests fail",
  minutes: 9,
  startsAt,
  inhibitedBy: [],
  ...more,
});

test("alerts of a watched namespace", async (t) => {
  const samples = [
    sample("HighErrorRate", { rule: `${requests(',code=~"5.."')} / ${requests()} > 0.05` }),
    sample("SlowRequests", { inhibitedBy: ["7d2d332feada5c59"] }),
    sample("CertificateExpiry"),
    sample("InfoInhibitor", { labels: { alertname: "InfoInhibitor", namespace: "shop", severity: "none" } }),
    sample("Elsewhere", { labels: { alertname: "Elsewhere", namespace: "data" } }),
    sample("OtherCluster", { labels: { alertname: "OtherCluster", namespace: "shop", cluster: "staging" } }),
  ];
  const env = await start(t, { samples, hasSecond: true, watch: [{ namespace: "shop", topics: ["alerts"] }] });
  const { set, end, shows, about, server, slack } = env;
  const uploads = () =>
    slack
      .calls()
      .filter(
        ({ method, args }) =>
          method === "files.completeUploadExternal" && args.channel_id === slack.channel(channel).id,
      ).length;

  await t.test("an alert has its plot, says when it is silenced, and its plot is uploaded once", async () => {
    const said = await env.says(/Alert HighErrorRate in shop\/checkout.*31% of requests fail.*warning.*Runbook/);
    assert.deepEqual(labelsIn(said), ["Why?", "Silence", "Mute"]);
    assert.match(commandIn(said, "Why?"), /diagnose production:shop\/checkout/);
    await waitFor(() => uploads() === 1);
    await pressLabel(env, ana, said, "Silence");
    const card = await env.card(({ text }) => /^Silence.*waits to be approved/.test(text));
    for (const user of [ben, finn]) await approve(env, user, card);
    const silenced = await shows(/Alert HighErrorRate in shop\/checkout is silenced/);
    assert.deepEqual([silenced.ts, labelsIn(silenced)], [said.ts, ["Why?", "Mute"]]);
  });

  const pods = ["cart-7d9f8b6c5-x2k4p", "cart-7d9f8b6c5-q8w7z"].map((pod) => ({ alertname: "CPUThrottlingHigh", pod }));

  await t.test("the alerts of a workload's pods are one message, whose Silence covers no other workload", async () => {
    for (const one of pods) set(one, { annotations: { summary: "<!channel> *now* password=hunter2hunter2" } });
    const said = await shows(/Alert CPUThrottlingHigh in shop\/cart.*For pod cart-\S+, pod cart-/);
    assert.match(commandIn(said, "Silence"), /namespace=shop pod=~cart-7d9f8b6c5-q8w7z\|cart-7d9f8b6c5-x2k4p --for 1h/);
    assert.doesNotMatch(
      JSON.stringify([said.text, said.blocks]),
      /hunter2|"type":"broadcast"|"mrkdwn","text":"[^"]*<!channel>/,
    );
    end(pods[0]);
    await shows(/CPUThrottlingHigh.*For pod cart-7d9f8b6c5-q8w7z\./);
    assert.equal(uploads(), 1);
  });

  await t.test(
    "Guarantee (watches): An alert that opens an incident is not posted, and the webhook for watches opens none",
    async () => {
      const now = () => ({ startsAt: new Date(env.clock.now()).toISOString() });
      const paged = set({ alertname: "PaymentsDown", service: "payments", severity: "critical" }, now());
      await env.twoPolls();
      assert.equal(await env.fire([paged]), 200);
      await waitForPost(env, "#inc-1-payments", /PaymentsDown/);
      const queue = set({ alertname: "QueueGrows", service: "cart" }, now());
      assert.equal(await fireAt(`${env.webhookUrl()}/watches`, [queue], "not-the-token"), 401);
      assert.equal(await fireAt(`${env.webhookUrl()}/watches`, [queue]), 200);
      await env.says(/Alert QueueGrows in shop\/cart/);
      end({ alertname: "QueueGrows", service: "cart" });
      await shows(/Over after .*QueueGrows/);
      assert.equal(slack.channel("#inc-2-cart"), undefined);
      assert.deepEqual(about("Alert PaymentsDown"), []);
      assert.doesNotMatch(slack.messages("#inc-1-payments").map(lineOf).join(), /Alert PaymentsDown in shop/);
    },
  );

  await t.test(
    "Guarantee (watches): An Alertmanager that is unreachable, or has just restarted, turns no alert green",
    async () => {
      server.isDown = true;
      end(pods[1]);
      await env.twoPolls();
      // Its message shows that the topic has looked while the first server was down.
      env.second.fake = fakeAlertmanager([sample("OfTheSecond")]);
      await shows(/Alert OfTheSecond/);
      Object.assign(server, { isDown: false, uptime: new Date(env.clock.now()).toISOString() });
      set({ alertname: "Marker", service: "search" });
      await shows(/Alert Marker/);
      await env.idle();
      assert.doesNotMatch(about("CPUThrottlingHigh")[0], /Over/);
      env.clock.jump(6 * minuteMs);
      await waitFor(() => env.clock.jump(16_000) ?? /Over after/.test(about("CPUThrottlingHigh")[0]));
      assert.equal(about("CPUThrottlingHigh").length, 1);
    },
  );

  await t.test("an alert that comes back with its old start does not begin before its end", async () => {
    const endedBy = env.clock.now();
    set(pods[1]);
    const { blocks } = await shows(/CPUThrottlingHigh.*2 times in all/);
    const [since, first] = [...JSON.stringify(blocks).matchAll(/<!date\^(\d+)/g)].map(([, at]) => Number(at) * 1_000);
    assert.ok(first <= Date.parse(startsAt), "the first began at the alert's start");
    assert.ok(since > endedBy - 8 * minuteMs, "the second began after the first had ended");
  });

  await t.test("heartbeats, inhibited and silenced alerts, and those of other places raise nothing", () => {
    const names = ["SlowRequests", "CertificateExpiry", "InfoInhibitor", "Elsewhere", "OtherCluster"];
    assert.deepEqual(names.flatMap(about), []);
    assert.deepEqual(errorsOf(env), []);
  });
});

test("alerts beside other topics and channels", async (t) => {
  const others = [
    {
      channel: "#payments",
      watch: [
        { namespace: "shop", workload: "deployment/payments", topics: ["alerts"] },
        { selector: "team=discovery", topics: ["alerts"] },
      ],
    },
  ];
  const env = await start(t, { others, watch: [{ namespace: "shop", topics: ["alerts", "jobs"] }] });
  const { objects } = env.cluster;
  const { set, shows, about } = env;

  await t.test(
    "a watch by name or label gets only its workloads' alerts, and all channels share one poll",
    async () => {
      await env.twoPolls();
      const before = env.polls();
      for (const service of ["payments", "recommendations", "cart"]) set({ alertname: "Slow", service });
      await fireAt(`${env.webhookUrl()}/watches`, []);
      await env.says(/Alert Slow in shop\/cart/);
      await Promise.all([/shop\/payments/, /shop\/recommendations/].map((one) => waitForPost(env, "#payments", one)));
      assert.doesNotMatch(env.slack.messages("#payments").map(lineOf).join(), /shop\/cart/);
      assert.ok(env.polls() - before <= 3, `${env.polls() - before} polls`);
    },
  );

  await t.test(
    "Guarantee (watches): An alert about what the channel was told already is no second message, also after that is over",
    async () => {
      const cron = objects.put(cronJob({ namespace: "shop", name: "export", image: "load:1" }, "0 0 31 2 *"));
      const job = putEndedJob(objects, cron, Date.now() - 20 * minuteMs, 1).replace(/-\w+$/, "");
      set({ alertname: "KubeJobFailed", job_name: job });
      set({ alertname: "KubePodCrashLooping", pod: "search-7d9f8b6c5-x2k4p" });
      await env.says(/CronJob shop\/export failed/);
      set({ alertname: "Marker", service: "cart" });
      await shows(/Alert Marker/);
      putEndedJob(objects, cron, Date.now() - 10 * minuteMs, 0);
      await env.says(/Over after .*shop\/export/);
      await env.idle();
      env.clock.jump(46_000);
      await env.says(/Alert KubePodCrashLooping in shop\/search/);
      assert.deepEqual(about("KubeJobFailed"), []);
    },
  );
});

test("Guarantee (watches): A channel gets no alert from an Alertmanager that the policy does not let its account ask", async (t) => {
  const servers = await Promise.all(
    ["Open", "Closed"].map((name) => serveFake(t, fakeAlertmanager([sample(name)]), "nothing")),
  );
  const alertmanager = servers.map(({ url, ca }, index) => ({
    name: `server-${index}`,
    url,
    allowPrivateNetwork: true,
    caFile: writeTemporaryFile(t, "ca.pem", ca),
  }));
  const closed = {
    name: "closed",
    when: { system: "alertmanager", args: { instance: "server-1" } },
    deny: "Not this one.",
  };
  const env = await startWatching(t, {
    watch: [{ namespace: "shop", topics: ["alerts"] }],
    rules: [reads, closed],
    sections: { alertmanager },
  });
  await env.says(/Alert Open/);
  assert.deepEqual(env.about("Closed"), []);
});
