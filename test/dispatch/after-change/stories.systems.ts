// Plays the stories that have metrics on Debian's Prometheus, whose past is filled in beforehand.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hourMs } from "../../../src/core/time/duration.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { system } from "../../../src/integrations/prometheus/system.ts";
import { startPrometheus } from "../../integrations/prometheus/server.ts";
import { bad } from "./stories/bad.ts";
import { good } from "./stories/good.ts";
import { play } from "./stories/play.ts";
import { rollOut } from "./stories/rollout.ts";
import { type Scraped, scrape } from "./stories/scrapes.ts";
import { together } from "./stories/together.ts";

const changedAt = (Math.floor(Date.now() / (2 * hourMs)) - 2) * 2 * hourMs + hourMs / 2;
const stories = [...good, ...bad, ...together].filter(({ metrics }) => metrics !== undefined);

function linesOf({ labels: { __name__: name, ...labels }, samples }: Scraped): readonly string[] {
  const written = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
  return samples.map(([second, count]) => `${name}{${written.join()}} ${count} ${changedAt / 1_000 + second}`);
}

test("the stories with metrics end the same on Debian's Prometheus", async (t) => {
  assert.ok(stories.length >= 40);
  const series = stories.flatMap((story, index) =>
    story.metrics ? scrape(story.metrics, rollOut(story), `story-${index}`) : [],
  );
  const base = await startPrometheus(t, { history: `${series.flatMap(linesOf).join("\n")}\n# EOF\n` });
  const api = new JsonApi({ system: "Prometheus", base, headers: {}, privateAddresses: true });
  const server = system.open(api, { queries: {} });
  // All stories happen at once in one server, and each must see only its own other namespace.
  const narrow = (query: string): string => query.replaceAll(/namespace!="([^"]+)"/g, '$&,namespace=~"$1(-other)?"');
  const prometheus = { ...server, at: (query: string, ms: number) => server.at(narrow(query), ms) };
  for (const [index, story] of stories.entries())
    await t.test(story.name, () => play(story, { changedAt, prometheus, namespace: `story-${index}` }));
});
