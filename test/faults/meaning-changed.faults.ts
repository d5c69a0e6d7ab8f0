// Tests that a request does not run if its meaning changes before the write, and runs despite other changes.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Message } from "../../demo/slack/records.ts";
import { JumpClock } from "../support/jump-clock.ts";
import {
  ask,
  errorsOf,
  idOf,
  nextCard,
  onRequest,
  rateLimitRefillMs,
  seedDeployment,
  shop,
  thread,
  until,
  waitForFirstRevision,
  writesFor,
} from "../support/scenario-steps.ts";
import { ben, finn, startTestEnv, type TestEnv } from "../support/test-env.ts";

const image = (tag: string): string => `registry.acme.example/shop/web:${tag}`;
const withImage = (name: string, tag: string) => ({
  spec: { template: { spec: { containers: [{ name, image: image(tag) }] } } },
});

interface Case {
  readonly what: string;
  readonly command: (name: string) => string;
  readonly before?: (testEnv: TestEnv, name: string) => void;
  readonly mutate: (testEnv: TestEnv, name: string) => void;
  /** What the next card's thread tells the voters; or the words of the end. */
  readonly asksAgain?: RegExp;
  readonly ends?: RegExp;
}

const setImage = (name: string): string => `set image shop/${name} ${name}=${image("v2")} because of the release`;
const scaleTo5 = (name: string): string => `scale shop/${name} 5`;

const changesOfMeaning: readonly Case[] = [
  {
    what: "the field that it changes was changed by somebody else",
    command: setImage,
    mutate: ({ cluster }, name) => void cluster.objects.edit(shop(name), withImage(name, "v3")),
    asksAgain: /image: .*web:v3 → .*web:v2/,
  },
  {
    what: "the number that it scales from was changed",
    command: scaleTo5,
    mutate: ({ cluster }, name) => void cluster.objects.edit(shop(name), { spec: { replicas: 2 } }),
    asksAgain: /from 1 to 5.* became .*from 2 to 5/,
  },
  {
    what: "another release came in between: 2 to 1 never runs as 3 to 1",
    command: (name) => `rollback shop/${name} --to 1`,
    before: ({ cluster }, name) => void cluster.objects.edit(shop(name), withImage(name, "v2")),
    mutate: ({ cluster }, name) => void cluster.objects.edit(shop(name), withImage(name, "v3")),
    asksAgain: /from revision 2 to 1.* became .*from revision 3 to 1/,
  },
  {
    what: "the object was deleted and made again (another uid)",
    command: setImage,
    mutate: ({ cluster }, name) => {
      cluster.objects.delete(shop(name));
      seedDeployment(cluster, name);
    },
    asksAgain: /uid .* would be changed too/,
  },
  {
    what: "a new kind of risk came up (an autoscaler)",
    command: scaleTo5,
    mutate: ({ cluster }, name) =>
      void cluster.objects.put({
        apiVersion: "autoscaling/v2",
        kind: "HorizontalPodAutoscaler",
        metadata: { name, namespace: "shop" },
        spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name }, minReplicas: 1, maxReplicas: 9 },
      }),
    asksAgain: /new risk: /,
  },
  {
    what: "the object is gone",
    command: setImage,
    mutate: ({ cluster }, name) => cluster.objects.delete(shop(name)),
    ends: /failed \(r-.*Nothing was changed/s,
  },
  {
    what: "somebody else has already done it",
    command: scaleTo5,
    mutate: ({ cluster }, name) => void cluster.objects.edit(shop(name), { spec: { replicas: 5 } }),
    ends: /was already done \(r-/,
  },
  {
    what: "the rollout was paused before a restart",
    command: (name) => `restart shop/${name}`,
    mutate: ({ cluster }, name) => void cluster.objects.edit(shop(name), { spec: { paused: true } }),
    ends: /Nothing was changed: .*paused/,
  },
  {
    what: "the field was changed after the last look, before the object was read for writing",
    command: setImage,
    mutate: ({ cluster }, name) => {
      let dryRuns = 0;
      onRequest(cluster, ({ method, path, query }) => {
        if (!path.endsWith(`/deployments/${name}`)) return;
        if (query.has("dryRun")) dryRuns += 1;
        else if (method === "GET" && dryRuns === 2) {
          dryRuns += 1;
          cluster.objects.edit(shop(name), withImage(name, "v3"));
        }
      });
    },
    ends: /approved change no longer fits. Nothing was written/,
  },
  {
    what: "the object was made again after the last look, before it was read for writing",
    command: scaleTo5,
    mutate: ({ cluster }, name) => {
      let dryRuns = 0;
      onRequest(cluster, ({ method, path, query }) => {
        if (!path.includes(`/deployments/${name}`)) return;
        if (query.has("dryRun")) dryRuns += 1;
        else if (method === "GET" && dryRuns === 2) {
          dryRuns += 1;
          cluster.objects.delete(shop(name));
          seedDeployment(cluster, name);
        }
      });
    },
    ends: /approved change no longer fits. Nothing was written/,
  },
];

const changesOfNoMeaning: readonly Case[] = [
  {
    what: "only its status changed",
    command: setImage,
    mutate: ({ cluster }, name) => void cluster.objects.editStatus(shop(name), { observedGeneration: 0 }),
  },
  {
    what: "a label that nobody approved anything about changed",
    command: setImage,
    mutate: ({ cluster }, name) =>
      void cluster.objects.edit(shop(name), { metadata: { labels: { owner: "storefront" } } }),
  },
  {
    what: "its number of replicas changed under a change of the image",
    command: setImage,
    mutate: ({ cluster }, name) => void cluster.objects.edit(shop(name), { spec: { replicas: 2 } }),
  },
  {
    what: "a label changed at the moment of writing",
    command: setImage,
    mutate: ({ cluster }, name) => {
      let done = false;
      onRequest(cluster, ({ method, path, query }) => {
        if (done || method !== "PATCH" || query.has("dryRun") || !path.endsWith(`/deployments/${name}`)) return;
        done = true;
        cluster.objects.edit(shop(name), { metadata: { labels: { owner: "storefront" } } });
      });
    },
  },
];

interface Here {
  readonly testEnv: TestEnv;
  readonly clock: JumpClock;
}

/** One town for a table: each case has a Deployment of its own, there before the bot looks. */
async function testEnvFor(t: TestContext, prefix: string, cases: readonly Case[]): Promise<Here> {
  const testEnv = await startTestEnv(t);
  const clock = new JumpClock();
  for (const [index, one] of cases.entries()) {
    seedDeployment(testEnv.cluster, `${prefix}-${index}`);
    await waitForFirstRevision(testEnv.cluster, `${prefix}-${index}`);
    one.before?.(testEnv, `${prefix}-${index}`);
  }
  await testEnv.startBot({ clock });
  return { testEnv, clock };
}

/** One vote before the change, the deciding one after it. */
async function approvedAround(testEnv: TestEnv, name: string, one: Case): Promise<Message> {
  const card = await ask(testEnv, one.command(name), name);
  await testEnv.vote(ben, card, "approve");
  one.mutate(testEnv, name);
  await testEnv.vote(finn, card, "approve");
  return card;
}

const landed = (testEnv: TestEnv, card: Message): number =>
  writesFor(testEnv.cluster, idOf(card)).filter((entry) => entry.code < 300).length;

test("Guarantee (execution): Nothing runs if the effect of the request has changed since it was approved", async (t) => {
  const { testEnv, clock } = await testEnvFor(t, "mean", changesOfMeaning);
  for (const [index, one] of changesOfMeaning.entries()) {
    await t.test(one.what, async () => {
      clock.jump(rateLimitRefillMs);
      const card = await approvedAround(testEnv, `mean-${index}`, one);
      if (one.ends !== undefined) await until(testEnv, card, one.ends);
      if (one.asksAgain !== undefined) {
        await until(testEnv, card, "is replaced");
        clock.jump(rateLimitRefillMs);
        await votersAreToldAndAskedAgain({ testEnv, clock }, card, one.asksAgain);
      }
      assert.equal(landed(testEnv, card), 0);
    });
  }
  assert.deepEqual(errorsOf(testEnv), []);
});

async function votersAreToldAndAskedAgain({ testEnv, clock }: Here, card: Message, lines: RegExp): Promise<void> {
  const next = await nextCard(testEnv, card);
  clock.jump(rateLimitRefillMs);
  for (const voter of [ben, finn]) {
    await testEnv.slack.waitUntil(
      () => thread(testEnv, next).find((said) => said.blocks.includes(voter) && lines.test(said.blocks)),
      `${voter} was told ${lines}`,
    );
  }
  const old = await until(testEnv, card, "is replaced");
  assert.doesNotMatch(JSON.stringify(old.blocks), /open-approve/, "the old card takes no votes");
}

test("what changes no meaning keeps the votes and is executed once", async (t) => {
  const { testEnv, clock } = await testEnvFor(t, "same", changesOfNoMeaning);
  for (const [index, one] of changesOfNoMeaning.entries()) {
    await t.test(one.what, async () => {
      clock.jump(rateLimitRefillMs);
      const card = await approvedAround(testEnv, `same-${index}`, one);
      await until(testEnv, card, "is done and verified");
      assert.equal(landed(testEnv, card), 1);
    });
  }
  await testEnv.stopBot();
  const claims = (await testEnv.records()).filter((record) => record.code === "execution.claimed");
  const drifted = claims.filter((record) => JSON.stringify(record.details.drift).includes("metadata.labels.owner"));
  assert.equal(drifted.length, 1, "drift without a change of meaning is recorded");
});
