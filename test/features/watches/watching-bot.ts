// A whole bot whose only topic posts each ConfigMap called news-…, with what it could read around it.
import type { TestContext } from "node:test";
import { notice } from "../../../src/core/messages/notice.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { topics } from "../../../src/features/watches/topics/index.ts";
import { JumpClock } from "../../support/jump-clock.ts";
import { startLinkedTestEnv } from "../../support/linked.ts";
import { longPause } from "../../support/pause.ts";
import { lineOf, typeIn, withWatches } from "../../support/watches.ts";

/** For when a check has read the cluster, and when the loop hears of a change. */
export const hooks = {
  afterRead: async (_names: readonly string[], _changed: unknown) => {},
  onChange: (_name: string) => {},
};

const checkout = { cluster: "production", kind: "Deployment", namespace: "shop", name: "checkout" };

async function check({ cluster, namespaces, changed }) {
  const list = async (word: string, namespace: string | null) => {
    const found = await cluster.list({ kind: await cluster.kindOf(word), namespace, limit: 100 });
    if (isRefusal(found) && found.code === "cluster-unreachable") throw new Error(found.message);
    return isRefusal(found) ? null : found.items;
  };
  const names = ((await list("configmaps", namespaces[0])) ?? []).map(({ metadata }) => metadata.name);
  const news = names.filter((name) => name.startsWith("news-"));
  await hooks.afterRead(news, changed);
  if (news.length === 0) return { observations: [] };
  const seen = `nodes ${(await list("nodes", null)) !== null}, data ${(await list("pods", "data")) !== null}`;
  const observation = (key) => ({
    key,
    state: "open",
    since: 0,
    title: key,
    about: [key.includes("checkout") ? checkout : { ...checkout, kind: "ConfigMap", name: key }],
    message: notice("warn", [`${key}: ${seen}`]),
  });
  return { observations: news.map(observation) };
}

function isRelevant({ name }): boolean {
  hooks.onChange(name);
  return true;
}

const realTopics = [...topics];

/** Ana and Ben may view the namespace shop. The account of watches may read everywhere. */
export async function startWatchingBot(t: TestContext, { section = {}, config = (text: string) => text } = {}) {
  // Test files share a process, so later ones need the real topics back.
  topics.splice(0, topics.length, () => ({ name: "problems", resources: ["configmaps"], isRelevant, check }));
  t.after(() => void topics.splice(0, topics.length, ...realTopics));
  const limits = "limits: { commandsPerMinute: 1000 }\n";
  const testEnv = await startLinkedTestEnv(t, {
    config: (text) => config(withWatches(text, section) + limits),
    rbac: [],
  });
  const { slack, cluster } = testEnv;
  const clock = new JumpClock();
  await testEnv.startBot({ clock });
  const posts = (pattern: RegExp, channel = "#shop") =>
    slack
      .messages(channel)
      .map(lineOf)
      .filter((text) => pattern.test(text));
  const directs = (user: string) => slack.directMessages(user).map(lineOf);
  /** Moves the clock on until `read` finds something. The pauses between jumps grow, for what waits on real time. */
  const eventually = async (read: () => unknown, stepMs = 31_000) => {
    for (let pauseMs = 400; pauseMs < 30_000; pauseMs *= 1.5) {
      await testEnv.idle();
      clock.jump(stepMs);
      for (const until = Date.now() + pauseMs; Date.now() < until; await longPause()) if (await read()) return;
    }
    throw new Error(`it never came to: ${read}`);
  };
  return {
    ...testEnv,
    clock,
    errors: () => testEnv.faults.filter((line) => line.startsWith("error")),
    posts,
    directs,
    eventually,
    type: (user: string, text: string, channel = "#shop") => typeIn(testEnv, channel, user, text),
    posted: (pattern: RegExp, channel = "#shop") =>
      slack.waitUntil(() => posts(pattern, channel)[0], String(pattern), 60_000),
    news: (name: string) =>
      cluster.objects.put({
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: `news-${name}`, namespace: "shop" },
      }),
    async restart() {
      await testEnv.stopBot();
      await testEnv.startBot({ clock });
    },
  };
}
