// Checks this machine's clock against Slack's and the clusters': signatures, expiries and leases depend on it.
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";

/** Slack allows five minutes (docs.slack.dev), but people read leases and "start within" times to the second. */
const maxSkewMs = 5_000;
/** The check after a change compares the times of requests with those of pods, and allows only for their rounding. */
const maxClusterSkewMs = 500;
/** A Date header omits the fraction of a second, which is half a second on average. */
const halfSecondMs = 500;

const fix = "Sync the clock by NTP: timedatectl set-ntp true";

export const checkClocks: Check = async ({ slack, clusters }) => {
  const aheadMs = slack?.auth.aheadMs ?? null;
  const ofSlack = aheadMs === null ? [] : [skewFinding("Slack", aheadMs - halfSecondMs)];
  return [...ofSlack, ...clusters.flatMap(clusterFindings)];
};

function clusterFindings({ name, aheadMs, roundTripMs }: InspectedCluster): readonly Finding[] {
  if (aheadMs === null) return [];
  const whose = `cluster ${name}`;
  const skewMs = aheadMs - halfSecondMs;
  const finding = skewFinding(whose, skewMs);

  const certainSkewMs = Math.abs(skewMs) - halfSecondMs - roundTripMs / 2;
  if (finding.level === "fail" || certainSkewMs <= maxClusterSkewMs) return [finding];
  const harm = "If two changes are seconds apart, the bot may blame the wrong change for a failure.";
  return [warn(finding.what, `${describeSkew(whose, skewMs)} ${harm}`, fix)];
}

function skewFinding(whose: string, aheadMs: number): Finding {
  const topic = `clock against ${whose}`;
  if (Math.abs(aheadMs) > maxSkewMs) return fail(topic, describeSkew(whose, aheadMs), fix);
  return ok(topic, `The difference is under ${toSeconds(aheadMs) + 1} s.`);
}

const toSeconds = (aheadMs: number): number => Math.round(Math.abs(aheadMs) / 1000);

const describeSkew = (whose: string, aheadMs: number): string =>
  `This machine is ${toSeconds(aheadMs)} s ${aheadMs > 0 ? "ahead of" : "behind"} ${whose}.`;
