// Tests scheduled reports: a read-only account runs a command, and any follow-up is left to people.
import assert from "node:assert/strict";
import { test } from "node:test";
import { JumpClock } from "../support/jump-clock.ts";
import { grantPrinted, viewBinding } from "../support/linked.ts";
import { requestChange, idOf, messageText } from "../support/chat.ts";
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

async function reporting(t: Parameters<typeof startTestEnv>[0]): Promise<{ town: TestEnv; clock: JumpClock }> {
  const town = await startTestEnv(t, { config: withReport });
  await grantPrinted(town.cluster, town.configFile, []);
  town.cluster.objects.put(viewBinding("viewers", "shop"));
  return { town, clock: new JumpClock() };
}

const reportsIn = ({ slack }: TestEnv) => slack.messages("#general").filter(({ text }) => text.startsWith("Reports: "));
const reported = (town: TestEnv, count: number) =>
  town.slack.waitUntil(() => reportsIn(town)[count - 1], `report ${count}`, 30_000);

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
  const { town, clock } = await reporting(t);
  await town.startBot({ clock });
  assert.equal(reportsIn(town).length, 0, "what was due before there was a report does not come");
  town.cluster.forgetRequests();
  clock.jump(untilNoon(clock) + 1_000);
  const post = await reported(town, 1);
  assert.match(messageText(post), /\/ops status shop[\s\S]*checkout/);
  const asked = town.cluster.requests().flatMap(({ impersonated }) => impersonated ?? []);
  assert.ok(asked.every(({ user }) => user === "countersign-reports"));
  await town.slack.as(ana).click({ channel: post.channel, ts: post.ts }, buttonOf(post.blocks, "Plan a rollback"));
  await town.slack.waitUntil(() => town.slack.ephemerals(ana)[0], "the dry run", 30_000);
  const card = await requestChange(town, ana, "rollback shop/checkout");
  clock.jump(dayMs);
  await reported(town, 2);
  await town.stopBot();
  const records = await town.records();
  const ran = records.filter(({ code }) => code === "report.posted");
  assert.deepEqual(
    ran.map(({ actor, outcome }) => [actor?.userId, outcome]),
    [
      ["account:reports", "ok"],
      ["account:reports", "ok"],
    ],
  );
  const planned = records.filter(({ code }) => code === "request.dry-run");
  assert.deepEqual(
    planned.map(({ actor }) => actor?.userId),
    [ana],
  );
  const created = records.filter(({ code }) => code === "request.created");
  assert.deepEqual(
    created.map(({ request, actor }) => [request, actor?.userId]),
    [[idOf(card), ana]],
  );
});
