// Runs the health checks every few seconds, keeps the results, and notifies the admins of changes.
import { partList } from "../../core/parts.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Health, PartKind } from "../../core/ports/health.ts";
import type { Log } from "../../core/ports/log.ts";
import { StoreUnavailable } from "../../core/ports/store.ts";
import { storeAway } from "../../core/store-away.ts";
import { linesOf } from "./lines.ts";
import { type Known, type Look, type News, step } from "./step.ts";

export interface Probe {
  readonly kind: PartKind;
  readonly name: string;
  readonly title: string;
  /** Runs the check. A thrown error is logged, and the component counts as down. */
  readonly look: () => Promise<Seen> | Seen;
}

/**
 * Null if the component is healthy; otherwise the problem and its impact, as text for people.
 * `early` is a warning while changes are still allowed. `loading` means that the bot has only just started to read it.
 */
export type Seen = string | { readonly early: string } | { readonly loading: string } | null;

export interface HealthWatch extends Health {
  /** Runs one round of checks immediately. Rounds never overlap. */
  look(): Promise<void>;
  /** Runs a round that starts after this call, since a running round may have missed a recent change. */
  lookAnew(): Promise<void>;
  /** Stops the checks. Safe to call twice. */
  stop(): Promise<void>;
}

export interface WatchOptions {
  readonly probes: readonly Probe[];
  /** Sends all new events at once. If it throws, the error is logged and the events are sent with the next round. */
  readonly tell: (news: readonly News[]) => Promise<void>;
  readonly clock: Clock;
  readonly log: Log;
}

const everyMs = 5_000;
/** Used until all components have been healthy once, because somebody is waiting for readiness. */
const everyMsAtStart = 1_000;
/** A component whose check takes longer counts as down. */
const lookWithinMs = 4_000;
/** More than twice the number of components. Older unsent events are out of date. */
const maxUntold = 200;

/** Checks at once, then every few seconds until stopped. */
export function watchHealth(options: WatchOptions): HealthWatch {
  const { clock, log } = options;
  const stopping = new AbortController();
  let known: ReadonlyMap<string, Known> = new Map();
  let untold: readonly News[] = [];
  let looking: Promise<void> | null = null;
  let wasWell = false;

  async function round(): Promise<void> {
    const looks = await lookAtAll(options, stopping.signal);
    const stepped = step(known, looks, clock.now());
    for (const { level, message, fields } of linesOf(known, stepped)) log[level](message, fields);
    known = stepped.known;
    untold = [...untold, ...stepped.news].slice(-maxUntold);
    if (untold.length === 0 || stopping.signal.aborted) return;
    const telling = untold;
    try {
      await options.tell(telling);
      untold = untold.filter((one) => !telling.includes(one));
    } catch (error) {
      log.warn("could not notify the admins of a component's state", {
        error: error instanceof Error ? error : undefined,
      });
    }
  }

  const look = (): Promise<void> => {
    looking ??= round().finally(() => {
      looking = null;
    });
    return looking;
  };

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      await look();
      wasWell ||= [...known.values()].every((part) => part.says === null);
      await clock.wait(wasWell ? everyMs : everyMsAtStart, stopping.signal);
    }
  }

  const running = run();
  return {
    parts: () => [...known.values()],
    look,
    async lookAnew() {
      await looking;
      await look();
    },
    async stop() {
      stopping.abort();
      await running;
    },
  };
}

/** All checks start together, so they share one deadline. */
async function lookAtAll({ probes, clock, log }: WatchOptions, stopping: AbortSignal): Promise<readonly Look[]> {
  const deadline = new AbortController();
  const late = clock
    .wait(lookWithinMs, AbortSignal.any([deadline.signal, stopping]))
    .then(() => "The check got no answer.");
  // Without a given reason, `abort` would create an Error each time.
  return Promise.all(probes.map((probe) => lookAt(probe, late, log))).finally(() => deadline.abort("over"));
}

async function lookAt(probe: Probe, late: Promise<string>, log: WatchOptions["log"]): Promise<Look> {
  try {
    return lookOf(probe, await Promise.race([probe.look(), late]));
  } catch (error) {
    log.debug("health check of a component failed", {
      part: probe.kind,
      error: error instanceof Error ? error : undefined,
    });
    const isStores = error instanceof StoreUnavailable;
    return lookOf(probe, isStores ? storeAway(error).message : "The check failed: see the bot's log.");
  }
}

function lookOf({ kind, name, title }: Probe, seen: Seen): Look {
  const { stops } = partList[kind];
  const part = { kind, name, title };
  if (seen === null) return { ...part, says: null, stops: false };
  if (typeof seen === "string") return { ...part, says: seen, stops };
  return "loading" in seen
    ? { ...part, says: seen.loading, stops: false, isLoading: true }
    : { ...part, says: seen.early, stops: false };
}
