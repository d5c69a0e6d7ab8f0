// The monitor of one database, and the effects of `db cancel` and `db kill`. Their code is loaded at the first use.

import { at, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { DatabaseMonitor } from "../../../core/ports/databases.ts";
import type { Effect, EffectKey } from "../../../core/ports/effects.ts";
import type { EffectChange } from "../../../core/records/plan.ts";
import type { SessionWork } from "../../../core/sql/database-state.ts";
import type { Connector } from "../port.ts";
import type { Stop } from "./stop.ts";

export function createMonitor(connector: Connector): DatabaseMonitor {
  return {
    readState: async (signal) => (await import("./state.ts")).readState(connector, signal),
    readSessions: async (pid) => (await import("./state.ts")).readSessions(connector, pid),
    readSlow: async () => (await import("./slow.ts")).readSlow(connector),
  };
}

const toWork = (work: Json): SessionWork => ({
  pid: Number(at(work, "pid")),
  connected: textAt(work, "connected"),
  started: textAt(work, "started"),
});

/** Returns null for any other effect. */
export function openStopEffect(connector: Connector, { effect, input }: EffectChange, key: EffectKey): Effect | null {
  if (effect !== "cancel-query" && effect !== "kill-session") return null;
  const stop: Stop = {
    connector,
    effect,
    input: { ...toWork(input), others: listAt(input, "others").map(toWork) },
    requestId: key.replace(/-\d+$/, ""),
  };
  return {
    retry: "never",
    readState: async () => (await import("./stop.ts")).readStopState(stop),
    send: async (...args) => (await import("./stop.ts")).sendStop(stop, ...args),
    follow: async (...args) => (await import("./stop.ts")).followStop(stop, ...args),
  };
}
