// Tests two membership grants planned by 3b64685: one pending, and one interrupted before its response arrived.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { startSampleCluster } from "../../demo/cluster/cluster.ts";
import { DEMO_BOT, demoTokens, seedDemo } from "../../demo/cluster/seed/demo.ts";
import type { Config } from "../../src/core/config/config.ts";
import type { RoleConfig } from "../../src/core/records/access.ts";
import { approve, waitForCardText } from "../support/chat.ts";
import { FakeAccessTarget } from "../support/fake-access-target.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { rateLimitRefillMs, withFastTime } from "../support/scenario-steps.ts";
import { ben, chloe, dev, startBotEnv } from "../support/test-env.ts";
import { releaseIn } from "./releases.ts";

const release = releaseIn("3b64685");
const killedAt = 1_798_135_983_327;
const stoodIn = "/var/lib/countersign/countersign-8lhWb9";
const [waiting, sent] = ["r-6mhte5t", "r-sv6v95r"];

const reviewers: RoleConfig = {
  name: "reviewers",
  title: "Review changes of the shop",
  rules: null,
  scope: "cluster",
  credentials: [],
  bound: { kind: "membership", target: "github", name: "shop-reviewers" },
  maxForMs: 14_400_000,
  allowStreams: false,
};

async function opened(t: TestContext, before: (github: FakeAccessTarget) => void = () => undefined) {
  const directory = mkdtempSync(join(tmpdir(), "countersign-"));
  execFileSync("tar", ["-xzf", join(release.directory, "memberships.tar.gz"), "-C", directory]);
  const tokens = demoTokens((user) => `token-of-${user}`);
  const cluster = await startSampleCluster({ name: "production", seed: seedDemo, tokens });
  const kubeconfig = join(directory, "kubeconfig");
  cluster.kubeconfig(DEMO_BOT, kubeconfig);
  const clock = new JumpClock();
  clock.jump(killedAt - clock.now());
  const place = await startBotEnv(t, {
    directory,
    kubeconfig,
    context: "production",
    config: () => readFileSync(join(directory, "countersign.yaml"), "utf8").replaceAll(stoodIn, directory),
    slack: { dataFile: join(directory, "slack.json") },
  });
  t.after(async () => {
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  const github = new FakeAccessTarget();
  before(github);
  const reached = { kind: "kubeconfig", file: kubeconfig, context: "production" } as const;
  const over = (accepted: Config): Config => ({
    ...accepted,
    clusters: accepted.clusters.map((one) => ({ ...one, access: reached })),
    access: { ...accepted.access, roles: [reviewers] },
  });
  await place.startBot({ clock, over, accessTargets: { get: (name) => (name === "github" ? github : null) } });
  const card = (id: string) => place.card(({ text }) => text.includes(id));
  return { place, clock, github, card };
}

test("what waited for votes keeps its digest: it is approved once and carried out", async (t) => {
  const { place, clock, github, card } = await opened(t, ({ members }) => members.add(`shop-reviewers gh-${ben}`));
  const asked = await card(waiting);
  await approve(place, ben, asked);
  clock.jump(rateLimitRefillMs);
  await approve(place, chloe, asked);
  await withFastTime(clock, waitForCardText(place, asked, /is done and verified/));
  assert.deepEqual(github.calls, [`add shop-reviewers gh-${dev}`]);
});

test("a call that had landed when the bot was killed is found done, and not sent again", async (t) => {
  const { place, clock, github, card } = await opened(t, ({ members }) => members.add(`shop-reviewers gh-${ben}`));
  await withFastTime(clock, waitForCardText(place, await card(sent), /is done and verified/));
  assert.deepEqual(github.calls, []);
});

test("a call that had not landed is sent again", async (t) => {
  const { place, clock, github, card } = await opened(t);
  await withFastTime(clock, waitForCardText(place, await card(sent), /is done and verified/));
  assert.deepEqual(github.calls, [`add shop-reviewers gh-${ben}`]);
});
