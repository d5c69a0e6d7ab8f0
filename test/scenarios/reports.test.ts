// Tests scheduled reports: a read-only account runs a command, and any follow-up is left to people.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idOf, messageText } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { grantPrinted, viewBinding } from "../support/linked.ts";
import { ana, startTestEnv, type TestEnv } from "../support/test-env.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

const withReport = (text: string): string =>
  `${text.replace("    - name: reads\n", '    - { name: reports, when: { actions: read, subjects: "account:reports" }, allow: true }\n    - name: reads\n')}accounts:
  - { name: reports, title: Reports, user: countersign-reports, groups: [viewers] }
reports:
  - name: noon
    account: reports
    command: status shop
    channel: "#general"
    days: [mon, tue, wed, thu, fri, sat, sun]
    at: "12:00"
`;

/** How long until noon in UTC. */
const untilNoon = (clock: JumpClock): number => (((12 * hourMs - (clock.now() % dayMs)) % dayMs) + dayMs) % dayMs;

async function reporting(t: Parameters<typeof startTestEnv>[0]): Promise<{ testEnv: TestEnv; clock: JumpClock }> {
  const testEnv = await startTestEnv(t, { config: withReport });
  await grantPrinted(testEnv.cluster, testEnv.configFile, []);
  testEnv.cluster.objects.put(viewBinding("viewers", "shop"));
  return { testEnv, clock: new JumpClock() };
}

const reportsIn = ({ slack }: TestEnv) => slack.messages("#general").filter(({ text }) => text.startsWith("Reports: "));
const reported = (testEnv: TestEnv, count: number) =>
  testEnv.slack.waitUntil(() => reportsIn(testEnv)[count - 1], `report ${count}`, 30_000);

interface Button {
  readonly action_id: string;
  readonly text?: { readonly text?: string };
}

function buttonOf(blocks: unknown, label: string): string {
  const buttons = (blocks as readonly { readonly elements?: readonly Button[] }[]).flatMap(
    ({ elements = [] }) => elements,
  );
  return buttons.find(({ text }) => text?.text?.startsWith(label))?.action_id ?? `no button ${label}`;
}

test("a report comes at its time, read by impersonation where everybody else is the bot, and who presses its buttons asks", async (t) => {
  const { testEnv, clock } = await reporting(t);
  await testEnv.startBot({ clock });
  await testEnv.idle();
  assert.equal(reportsIn(testEnv).length, 0, "what was due before there was a report does not come");
  testEnv.cluster.forgetRequests();
  clock.jump(untilNoon(clock) + 1_000);
  const post = await reported(testEnv, 1);
  assert.match(messageText(post), /\/ops status shop[\s\S]*checkout/);
  const asked = testEnv.cluster.requests().flatMap(({ impersonated }) => impersonated ?? []);
  assert.ok(asked.every(({ user }) => user === "countersign-reports"));
  testEnv.cluster.forgetRequests();
  await testEnv.slack.as(ana).click({ channel: post.channel, ts: post.ts }, buttonOf(post.blocks, "Why?"));
  const diagnosis = await testEnv.slack.waitUntil(() => testEnv.slack.ephemerals(ana)[0], "the diagnosis", 30_000);
  await testEnv.slack.as(ana).click(diagnosis, buttonOf(diagnosis.blocks, "Roll back"));
  const card = await testEnv.card(({ text }) => text.startsWith("Roll back checkout"));
  assert.ok(testEnv.cluster.requests().length > 0);
  assert.deepEqual(
    testEnv.cluster.requests().flatMap(({ impersonated }) => impersonated ?? []),
    [],
    "not as the account",
  );
  await testEnv.idle();
  clock.jump(dayMs);
  await reported(testEnv, 2);
  await testEnv.stopBot();
  const records = await testEnv.records();
  const ran = records.filter(({ code }) => code === "report.posted");
  assert.deepEqual(
    ran.map(({ actor, outcome }) => [actor?.userId, outcome]),
    [
      ["account:reports", "ok"],
      ["account:reports", "ok"],
    ],
  );
  const created = records.filter(({ code }) => code === "request.created");
  assert.deepEqual(
    created.map(({ request, actor }) => [request, actor?.userId]),
    [[idOf(card), ana]],
  );
});
