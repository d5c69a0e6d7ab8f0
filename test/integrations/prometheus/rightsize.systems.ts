// Tests `rightsize` on two weeks of samples in Debian's Prometheus, and holds the fake to the same answers.
import assert from "node:assert/strict";
import { after, type TestContext, test } from "node:test";
import { answerWith } from "../../../demo/fakes/prometheus/fake.ts";
import { containerSeries, mebibyte } from "../../../demo/fakes/prometheus/sample/containers.ts";
import type { SampleSeries } from "../../../demo/fakes/prometheus/sample/promql.ts";
import type { Message } from "../../../src/core/messages/message.ts";
import { isRefusal, type Refusal } from "../../../src/core/refusal.ts";
import type { Prometheus } from "../../../src/integrations/prometheus/port.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { plainTextOf } from "../../commands/make.ts";
import { now, openAsker, openPrometheus } from "../../commands/rightsize/ask.ts";
import { corrections, day, manifests, pod, series, statements } from "../../commands/rightsize/cases.ts";
import { portOf, serveFake } from "../../support/serve-fake.ts";
import { backfill } from "./backfill.ts";
import { startPrometheus } from "./server.ts";

const asker = await openAsker(manifests);
after(() => asker.close());
asker.sample.objects.backdate({ kind: "CronJob", namespace: "lab", name: "nightly" }, (now - 30 * day) * 1_000);

const lab = { kind: "namespace", cluster: "production", namespace: "lab" } as const;
const settings = { clusterLabel: "cluster", clusterAliases: { "prod-eu-1": "production" } };

async function real(t: TestContext, held: readonly SampleSeries[], maxSamples: number): Promise<Prometheus> {
  const history = backfill(held, now - 14 * day, now);
  return openPrometheus(await startPrometheus(t, { history, flags: [`--query.max-samples=${maxSamples}`] }));
}

const fake = async (t: TestContext, held: readonly SampleSeries[]): Promise<Prometheus> =>
  portOf(t, system, await serveFake(t, { answer: answerWith(() => held) }), { settings: { queries: {} } });

const oneLine = (answer: Message | Refusal): string => plainTextOf(answer).replaceAll(/\s+/g, " ");

function answered(answer: Message | Refusal): Message {
  assert.ok(!isRefusal(answer), oneLine(answer));
  return answer;
}

const commandsIn = ({ parts }: Message): readonly string[] =>
  parts.flatMap((part) => (part.kind === "buttons" ? part.buttons : [])).map(({ value }) => value);

async function workloadTarget(resource: string, name: string) {
  const found = await asker.ports.clusters.get("production")?.find({ namespace: "lab", name }, [resource]);
  const object = isRefusal(found) ? undefined : found?.[0];
  assert.ok(object !== undefined);
  return { kind: "object", object } as const;
}

for (const [name, open] of [
  ["Debian's Prometheus", real],
  ["its stand-in", fake],
] as const) {
  test(`rightsize on ${name}`, async (t) => {
    // A query holds 4,032 samples for each container that runs, so the default of 50 million is enough for 12,000.
    const prometheus = await open(t, series, 21 * 4_032);
    const ask = async (more: object = {}) => answered(await asker.ask(prometheus, { target: lab, settings, ...more }));
    const [first, second] = [await ask(), await ask({ page: 2 })];

    await t.test("each case gets its correction, the largest first", () => {
      const more = "rightsize production:lab/ --since 336h --page 2";
      const expected = [...corrections.slice(0, 8), more, ...corrections.slice(8)];
      assert.deepEqual([...commandsIn(first), ...commandsIn(second)], expected, oneLine(first) + oneLine(second));
    });

    await t.test("it says why a value changes or stays", () => {
      const text = `${first.summary} ${oneLine(first)} ${oneLine(second)}`;
      assert.deepEqual(
        statements.filter((statement) => !statement.test(text)),
        [],
        text,
      );
    });

    await t.test(
      "one workload gets the same correction, and a plot with the peak of a container that is gone",
      async () => {
        const answer = await ask({ target: await workloadTarget("deployments.apps", "api") });
        assert.deepEqual(commandsIn(answer), [corrections[2]]);
        const shorter = await ask({ target: await workloadTarget("deployments.apps", "api"), since: 3 * day * 1_000 });
        assert.match(commandsIn(shorter).join(), /memory=288Mi/);
        const killed = first.attachments[0]?.picture;
        assert.deepEqual(killed?.bounds, [
          { value: 256 * mebibyte, says: "limit, request" },
          { value: 320 * mebibyte, says: "new limit, new request" },
        ]);
        assert.deepEqual(killed?.series[0]?.points.at(-1), [now * 1_000, 150 * mebibyte]);
        const values = answer.attachments[0]?.picture?.series[0]?.points.map(([, value]) => value ?? 0) ?? [];
        assert.ok(values.length > 200);
        assert.equal(Math.max(...values).toFixed(1), "3.0");
      },
    );

    await t.test("a Rollout that refers to a Deployment gets that one's correction", async () => {
      const answer = await ask({ target: await workloadTarget("rollouts.argoproj.io", "runner") });
      assert.deepEqual(commandsIn(answer), [corrections[4]]);
    });

    await t.test("a server that may mix clusters is not used", async () => {
      assert.match(
        oneLine(await asker.ask(prometheus, { target: lab, settings: {} })),
        /may mix data of production and/,
      );
    });

    await t.test("in a cluster, a namespace without samples does not hide the others", async () => {
      const answer = await ask({ target: { kind: "cluster", cluster: "production" } });
      assert.deepEqual(commandsIn(answer).slice(0, 7), corrections.slice(0, 7));
      assert.match(oneLine(answer), /lab\/killed, 1 pod: killed .* No samples: data\//);
    });
  });

  test(`${name} without kube-state-metrics`, async (t) => {
    const held = containerSeries(pod("api", 0.2, 200, { runs: (second) => second > now - day }));
    const prometheus = await open(t, held.slice(1), 50_000_000);
    const missing = /Prometheus has no kube_pod_owner for lab\. It must scrape kube-state-metrics/;
    assert.match(oneLine(await asker.ask(prometheus, { target: lab })), missing);
  });
}

test("each button's command is one that `set resources` plans", async () => {
  for (const command of corrections) {
    const plan = await asker.plan(command);
    assert.ok(!isRefusal(plan), `${command}: ${isRefusal(plan) && plan.message}`);
  }
});

test("a history above Prometheus's limit is refused with a way out, which works", async (t) => {
  const prometheus = await real(t, containerSeries(pod("api", 0.2, 200)), 4_000);
  const refused = /more than Prometheus reads for one query\. Name one workload, or give a shorter --since\./;
  assert.match(oneLine(await asker.ask(prometheus, { target: lab })), refused);
  assert.match(oneLine(await asker.ask(prometheus, { target: lab, since: day * 1_000 })), /1 correction/);
  const cluster = oneLine(await asker.ask(prometheus, { target: { kind: "cluster", cluster: "production" } }));
  assert.match(cluster, /\(incomplete\).*Not read: lab: This history is more than/);
});
