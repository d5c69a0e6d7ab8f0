// A channel's notices on a real store, with a clock that the test moves and a record of what Slack would show.
import type { TestContext } from "node:test";
import { accountPerson } from "../../../src/core/account.ts";
import { notice } from "../../../src/core/messages/notice.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { Tasks } from "../../../src/features/watches/loop/tasks.ts";
import { mutesPort } from "../../../src/features/watches/notices/mute.ts";
import { Notices } from "../../../src/features/watches/notices/notices.ts";
import { sampleIncident } from "../../store/incident-samples.ts";
import { manualClock, temporaryStore } from "../../store/samples.ts";

const account = accountPerson({ name: "watches", title: "Watches", user: "watches", groups: [] }, "UTC");
const topics = ["problems", "releases"].map((name) => ({ name, resources: [] }));

export const watchOf = (channelId: string, namespace = "shop") => ({
  id: `w-${channelId}-${namespace}`,
  channelId,
  account,
  topics: ["problems", "releases"],
  scope: { cluster: "production", namespace },
  since: 0,
});

export const open = (name: string, over = {}) => ({
  key: name,
  state: "open",
  since: 1_800_000_000_000,
  title: `${name} crashes`,
  about: [{ cluster: "production", kind: "Deployment", namespace: "shop", name }],
  message: notice(
    "warn",
    [`${name} crashes`],
    [{ action: "run-command", label: "Declare", value: `incident ${name}` }],
  ),
  ...over,
});

export const over = (name: string) => open(name, { state: "over", message: undefined });

export function declare({ store }, { channelId = "INC", ...changes } = {}) {
  const incident = sampleIncident("inc-1", { service: { cluster: "production", namespace: "shop", name: "checkout" } });
  const room = { ...incident.room, channelId, isArchived: false };
  return store.transact((tx) => tx.incidents.put({ ...incident, room, state: "open", endedAt: null, ...changes }));
}

export async function startChannel(t: TestContext, { limit = 10, shared = [] } = {}) {
  /** What the checks of rights answer. */
  const answers = { holds: true, access: "allowed", scopes: [] };
  const rights = {
    holds: async () => answers.holds,
    accessFor: async (_task, _incident, scopes) => Object.assign(answers, { scopes }).access,
  };
  const clock = manualClock();
  const store = await temporaryStore(t, { clock });
  const people = {
    channel: async (id) => (shared.includes(id) ? refuse("shared-channel", "Shared.", "") : { name: id }),
  };
  const deps = {
    store,
    clock,
    people,
    channels: { audit: "AUDIT" },
    nudge() {},
    inForce: () => ({ watches: { limit } }),
  };
  const tasks = new Tasks();
  tasks.set([watchOf("C1")], topics);
  let notices = await Notices.load(deps, store.transact, rights);
  /** By outbox key, in the order in which they were posted. */
  const posted = new Map();
  let sends = 0;
  const send = async () => {
    for (const row of await store.outbox.due(clock.now(), 1_000)) {
      posted.set(row.key, { channelId: row.to.channelId, text: JSON.stringify(row.message) });
      sends += 1;
      const sent = { key: row.key, channelId: row.to.channelId, ts: String(row.id), sentAt: clock.now() };
      await store.outbox.markSent([row.id], sent, { living: row.living, isNew: false });
    }
  };
  const taskOf = (channelId, topic) => tasks.get(`${channelId} ${account.human} production ${topic}`);
  const maintain = async (hasNewTasks: boolean) => {
    for (const task of await notices.maintain(tasks, hasNewTasks)) await notices.follow(task, () => true);
    await send();
  };
  return {
    store,
    answers,
    now: () => clock.now(),
    sends: () => sends,
    texts: (channelId = "C1") =>
      [...posted.values()].filter((one) => one.channelId === channelId).map(({ text }) => text),
    known: (topic = "problems") => notices.of(taskOf("C1", topic)),
    async see(observations, { channelId = "C1", topic = "problems", state = undefined } = {}) {
      await notices.apply(taskOf(channelId, topic), { observations, state }, () => true);
      await send();
    },
    async pass(ms: number) {
      clock.set(clock.now() + ms);
      await maintain(false);
    },
    watch: (watches) => maintain(tasks.set(watches, topics)),
    async restart() {
      notices = await Notices.load(deps, store.transact, rights);
    },
    async mute(mute) {
      const muted = await mutesPort(deps, account).set(mute);
      await send();
      return muted;
    },
  };
}
