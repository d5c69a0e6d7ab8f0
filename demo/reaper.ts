// Runs the demo's reaper, which revokes expired access with its own account, even if the bot is down.

import { readVersion } from "../src/app/version.ts";
import type { Log } from "../src/core/ports/log.ts";
import { dayMs } from "../src/core/time/duration.ts";
import { systemClock } from "../src/core/time/system-clock.ts";
import { startReaper } from "../src/features/access/reaper/reap.ts";
import { connect } from "../src/integrations/kubernetes/connect.ts";
import { GrantObjects } from "../src/integrations/kubernetes/grant-objects.ts";

/** Sooner than in production: whoever watches should not wait. */
const everyMs = 2_000;
const longestMs = 30 * dayMs;

/** Begins at once, with what ended while nothing ran. */
export async function startDemoReaper(
  kubeconfig: string,
  namespace: string,
  log: Log,
): Promise<{ stop(): Promise<void> }> {
  const connection = await connect({ kind: "kubeconfig", file: kubeconfig, context: null }, systemClock);
  const cluster = new GrantObjects({ connection, clock: systemClock, version: `${readVersion()} reaper`, namespace });
  const reaper = startReaper({ cluster, clock: systemClock, log, everyMs, longestMs });
  return {
    async stop() {
      await reaper.stop();
      await connection.close();
    },
  };
}
