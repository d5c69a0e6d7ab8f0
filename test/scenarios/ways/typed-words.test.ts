// Tests that what restricts a typed word holds for the command that it is decided as, in Slack and in policy tests.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { decidePolicy } from "../../../src/approvals/policy/policy.ts";
import { buildSimulatedQuestion, readCommand } from "../../../src/cli/policy-question.ts";
import { readConfig } from "../../../src/cli/settings.ts";
import { makePlace } from "../../approvals/make.ts";
import { approve, idOf, requestAndComplete, requestChange, sendCommand, waitForCardText } from "../../support/chat.ts";
import { startStaging } from "../../support/promotion.ts";
import { grantAccountRights, noRateLimit, withRunbooks } from "../../support/runbooks.ts";
import { sharedTestEnv } from "../../support/shared-test-env.ts";
import { ana, ben, chloe, dev, eve } from "../../support/test-env.ts";
import { makeBotAdmin, rollOut, workload } from "./stage.ts";

const limits = { replicas: 1 };
const rules = [
  { name: "words", when: { verbs: "suspend", names: "nightly-*" }, deny: "Not by that word." },
  { name: "no-run", when: { verbs: "run", subjects: dev }, deny: "Dev runs nothing." },
  { name: "no-later", when: { verbs: "reschedule" }, deny: "Its time stays." },
  { name: "sealed", when: { verbs: "promote", names: "sealed" }, deny: "It is sealed." },
  { name: "by-word", when: { if: 'typed == "promote"', subjects: dev }, deny: "Dev promotes nothing." },
  { name: "small", when: { verbs: "promote", subjects: chloe }, allow: true, limits },
  { name: "audited", when: { verbs: "promote", names: "audited" }, approvals: { count: 1, from: "security" } },
  {
    name: "only-promotions",
    when: { actions: "change", names: "audited", if: 'typed != "promotion"' },
    deny: "Promote it.",
  },
];
const names = ["plain", "sealed", "audited"];
const staging = await startStaging({ after });
staging.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "marketing" } });
for (const name of names) staging.cluster.objects.put(workload(name, { tag: "v2" }));
staging.cluster.advance(5_000);
const grow = { cluster: "production", namespace: "marketing", steps: [{ name: "grow", command: "scale plain 3" }] };
const testEnv = await sharedTestEnv({ config: (text) => staging.config(withRunbooks({ grow }, rules)(text)) });
testEnv.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "marketing" } });
makeBotAdmin(testEnv);
grantAccountRights(testEnv);
await rollOut(
  testEnv,
  names.map((name) => workload(name)),
);
await testEnv.startBot({ pace: noRateLimit });
const say = (text: string, user = ana) => sendCommand(testEnv, user, text);

test("Guarantee (policy): Denials, approvals and limits on promote hold for a promotion, and can-i agrees", async () => {
  for (const [name, user, answer] of [
    ["sealed", ana, /It is sealed/],
    ["plain", dev, /Dev promotes nothing/],
    ["plain", chloe, /rule small allows at most 1/],
    ["audited", ana, /rules? two-people, audited/],
  ] as const)
    for (const command of [
      `promote ${name} to production --dry-run`,
      `can-i promote ${name} to production`,
      `can-i promote production:marketing/${name}`,
      `can-i promotion production:marketing/${name}`,
    ])
      assert.match(await say(command, user), answer, command);
});

test("Guarantee (policy): What restricts a typed verb holds when the line is read as another command", async () => {
  assert.match(await say("suspend production:data/nightly-load"), /counts as “suspend” here. Not by that word/);
  assert.match(await say("pause production:data/cronjob/nightly-load --dry-run"), /would need 1 approval/);
  assert.match(await say("run grow", dev), /Dev runs nothing/);
  assert.match(await say("schedule 'run grow' daily at 01:30", dev), /Dev runs nothing/);
  const card = await requestChange(testEnv, ana, "schedule 'scale production:marketing/plain 4' daily at 01:30");
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done/);
  assert.match(await say(`reschedule ${idOf(card)} daily at 02:30`), /Its time stays/);
});

test("policy tests decide a typed word as the bot does", () => {
  const config = readConfig(testEnv.configFile);
  const extending = { ...config.policy.rules.find(({ name }) => name === "no-run") };
  assert.ok(extending.match && extending.effect);
  const noExtend = {
    name: "no-extend",
    replaces: null,
    effect: extending.effect,
    match: { ...extending.match, verbs: ["extend"] },
  };
  const policy = { ...config.policy, rules: [...config.policy.rules, noExtend] };
  for (const [command, rule] of [
    ["promote plain to production", "by-word"],
    ["run grow", "no-run"],
    ["reschedule r-4k7m2qx daily at 02:30", "no-later"],
    ["extend r-4k7m2qx for 1h", "no-extend"],
  ] as const) {
    const read = readCommand(command);
    assert.ok("verb" in read);
    const places = [makePlace({ cluster: "production", name: "plain" })];
    const given = { ...read, who: { userId: dev, groups: ["engineers"] }, places, risks: [], now: 0 };
    const decision = decidePolicy(policy, buildSimulatedQuestion(config, given));
    assert.equal(decision.kind === "deny" && decision.rule, rule, command);
  }
});

test("Guarantee (policy): A freeze of promote stops a promotion, also one that is approved afterwards", async () => {
  const card = await requestChange(testEnv, ana, "promote plain to production");
  await requestAndComplete(testEnv, eve, "freeze production --verbs promote for 1h because of the audit");
  assert.match(await say("can-i promote production:marketing/plain"), /No: .*the audit/);
  assert.match(await say("promote audited to production"), /⛔.*the audit/s);
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is approved|is done/);
  await testEnv.idle();
  const live = testEnv.cluster.objects.get({ kind: "Deployment", namespace: "marketing", name: "plain" });
  assert.doesNotMatch(JSON.stringify(live), /plain:v2/);
  assert.match(await say(`request ${idOf(card)}`), /the audit/);
});
