// Canary test helpers: a Prometheus with scripted answers, and waiting for a canary's message.
import { standIn } from "../../src/integrations/prometheus/stand-in.ts";
import { posted } from "./incidents.ts";
import { serveStandIn } from "./stood-in.ts";
import { oneApproval } from "./talk.ts";
import type { Ending, Place } from "./town.ts";
import { written } from "./written.ts";

/** The share of the traffic at which the sample gallery behaves so. */
const percents = { healthy: 10, failing: 50, down: 0 };

export async function galleryMetrics(t: Ending, rules: readonly object[] = []) {
  const metrics = { are: "healthy" as keyof typeof percents };
  const answer: typeof standIn.answer = (call) =>
    metrics.are === "down"
      ? { status: 503, body: "unavailable" }
      : standIn.answer({ ...call, trouble: { fromMs: 0, untilMs: 0, galleryPercent: percents[metrics.are] } });
  const { url, ca } = await serveStandIn(t, { answer }, "nothing");
  const server = { url, caFile: written(t, "ca.pem", ca), allowPrivateNetwork: true, clusters: "production" };
  const reading = { name: "metrics", when: { actions: "read", system: "prometheus", groups: "platform" }, allow: true };
  const more = [reading, ...rules].map((rule) => `    - ${JSON.stringify(rule)}\n`).join("");
  const config = (text: string): string =>
    `${oneApproval(text).replace("  rules:\n", `  rules:\n${more}`)}prometheus: [${JSON.stringify(server)}]
limits: { commandsPerMinute: 1000, votesPerMinute: 1000 }
`;
  return { metrics, config };
}

export const canarySays = (place: Place, id: string, says: RegExp) =>
  posted(place, "#general", new RegExp(`\\(canary ${id}\\).*${says.source}`));
