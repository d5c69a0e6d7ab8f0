// Checks this machine's clock against Slack's and the clusters': signatures, expiries and leases depend on it.
import { type Check, type Finding, fail, ok } from "./finding.ts";

/** Slack allows five minutes (docs.slack.dev), but people read leases and "start within" times to the second. */
const maxSkewMs = 5_000;

export const checkClocks: Check = async ({ slack, clusters }) => {
  const clocks = [
    ...(slack === null ? [] : [{ whose: "Slack", aheadMs: slack.auth.aheadMs }]),
    ...clusters.map(({ name, aheadMs }) => ({ whose: `cluster ${name}`, aheadMs })),
  ];
  return clocks.flatMap(({ whose, aheadMs }) => (aheadMs === null ? [] : [skewFinding(whose, aheadMs - halfSecondMs)]));
};

/** A Date header omits the fraction of a second, which is half a second on average. */
const halfSecondMs = 500;

function skewFinding(whose: string, aheadMs: number): Finding {
  const topic = `clock against ${whose}`;
  const seconds = Math.round(Math.abs(aheadMs) / 1000);
  if (Math.abs(aheadMs) <= maxSkewMs) return ok(topic, `The difference is under ${seconds + 1} s.`);
  return fail(
    topic,
    `This machine is ${seconds} s ${aheadMs > 0 ? "ahead of" : "behind"} ${whose}.`,
    "Sync the clock by NTP: timedatectl set-ntp true",
  );
}
