// Canary test helpers: a Prometheus with scripted answers, and waiting for a canary's message.
import { fakePrometheus } from "../../demo/fakes/prometheus/fake.ts";
import { oneApproval } from "./chat.ts";
import { waitForPost } from "./incidents.ts";
import { serveFake } from "./serve-fake.ts";
import { writeTemporaryFile } from "./temporary-file.ts";
import type { BotEnv, Teardown } from "./test-env.ts";

/** The share of the traffic at which the sample gallery behaves so. */
const percents = { healthy: 10, failing: 50, down: 0 };

export async function galleryMetrics(t: Teardown, rules: readonly object[] = []) {
  const metrics = { are: "healthy" as keyof typeof percents };
  const answer: typeof fakePrometheus.answer = (call) =>
    metrics.are === "down"
      ? { status: 503, body: "unavailable" }
      : fakePrometheus.answer({ ...call, trouble: { fromMs: 0, untilMs: 0, galleryPercent: percents[metrics.are] } });
  const { url, ca } = await serveFake(t, { answer }, "nothing");
  const server = {
    url,
    caFile: writeTemporaryFile(t, "ca.pem", ca),
    allowPrivateNetwork: true,
    clusters: "production",
  };
  const reading = { name: "metrics", when: { actions: "read", system: "prometheus", groups: "platform" }, allow: true };
  const more = [reading, ...rules].map((rule) => `    - ${JSON.stringify(rule)}\n`).join("");
  const config = (text: string): string =>
    `${oneApproval(text).replace("  rules:\n", `  rules:\n${more}`)}prometheus: [${JSON.stringify(server)}]
limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }
`;
  return { metrics, config };
}

export const waitForCanaryText = (place: BotEnv, id: string, says: RegExp) =>
  waitForPost(place, "#general", new RegExp(`\\(canary ${id}\\).*${says.source}`));
