// Runs the health checks every few seconds, keeps the results, and notifies the admins of changes.

import { componentCatalog } from "../../core/components.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { ComponentKind, Health } from "../../core/ports/health.ts";
import type { Log, LogFields } from "../../core/ports/log.ts";
import { StoreUnavailable } from "../../core/ports/store.ts";
import { storeUnavailableRefusal } from "../../core/store-unavailable.ts";
import {
  type CheckResult,
  type ComponentState,
  type HealthEvent,
  type HealthUpdate,
  updateHealth,
} from "./transitions.ts";

export interface Probe {
  readonly kind: ComponentKind;
  readonly name: string;
  readonly title: string;
  /** Runs the check. A thrown error is logged, and the component counts as down, unless it is among `statedByOthers`. */
  readonly check: () => Promise<ProbeResult> | ProbeResult;
}

/**
 * Null if the component is healthy; otherwise the problem and its impact, as text for people.
 * `early` is a warning while changes are still allowed. `loading` means that the bot has only just started to read it.
 */
export type ProbeResult = string | { readonly early: string } | { readonly loading: string } | null;

export interface HealthWatch extends Health {
  /** Runs one round of checks immediately. Rounds never overlap. */
  checkNow(): Promise<void>;
  /** Runs a round that starts after this call, since a running round may have missed a recent change. */
  checkAgain(): Promise<void>;
  /** Stops the checks. Safe to call twice. */
  stop(): Promise<void>;
}

export interface WatchOptions {
  readonly probes: readonly Probe[];
  /** Called after each round, unless the last call still runs. If it throws, the error is logged. */
  readonly notify: (parts: () => readonly ComponentState[]) => Promise<void>;
  readonly clock: Clock;
  readonly log: Log;
}

const intervalMs = 5_000;
/** Used until all components have been healthy once, because somebody is waiting for readiness. */
const startIntervalMs = 1_000;
/** A component whose check takes longer counts as down. */
const checkTimeoutMs = 4_000;
/** Only an answer can say that a token is refused or that somebody has halted. Without one, the last state stays. */
const statedByOthers: ReadonlySet<ComponentKind> = new Set(["token", "halt", "halt-agents"]);

/** Checks at once, then every few seconds until stopped. */
export function watchHealth(options: WatchOptions): HealthWatch {
  const { clock, log } = options;
  const stopping = new AbortController();
  let states: ReadonlyMap<string, ComponentState> = new Map();
  const parts = (): readonly ComponentState[] => [...states.values()];
  let notifying: Promise<void> | null = null;
  let activeRound: Promise<void> | null = null;
  let wasHealthy = false;

  async function runRound(): Promise<void> {
    const results = await runProbes(options, stopping.signal);
    const update = updateHealth(states, results, clock.now());
    for (const { level, message, fields } of healthLogLines(states, update)) log[level](message, fields);
    states = update.known;
    // A store or a Slack that hangs must not hold up the checks.
    if (!stopping.signal.aborted) notifying ??= notify();
  }

  function notify(): Promise<void> {
    return options
      .notify(parts)
      .catch((error: unknown) =>
        log.warn("could not notify the admins of a component's state", {
          error: error instanceof Error ? error : undefined,
        }),
      )
      .finally(() => {
        notifying = null;
      });
  }

  const checkNow = (): Promise<void> => {
    activeRound ??= runRound().finally(() => {
      activeRound = null;
    });
    return activeRound;
  };

  async function run(): Promise<void> {
    while (!stopping.signal.aborted) {
      await checkNow();
      wasHealthy ||= [...states.values()].every((part) => part.problem === null);
      await clock.wait(wasHealthy ? intervalMs : startIntervalMs, stopping.signal);
    }
  }

  const running = run();
  return {
    parts,
    checkNow,
    async checkAgain() {
      await activeRound;
      await checkNow();
    },
    async stop() {
      stopping.abort();
      await running;
      await notifying;
    },
  };
}

/** All checks start together, so they share one deadline. */
async function runProbes({ probes, clock, log }: WatchOptions, stopping: AbortSignal): Promise<readonly CheckResult[]> {
  const deadline = new AbortController();
  const timeout = clock
    .wait(checkTimeoutMs, AbortSignal.any([deadline.signal, stopping]))
    .then(() => "The check got no answer.");
  const results = await Promise.all(probes.map((probe) => runProbe(probe, timeout, log)));
  // Without a given reason, `abort` would create an Error each time.
  deadline.abort("over");
  return results.filter((result) => result !== null);
}

/** Never rejects. Returns null if the component keeps its state. */
async function runProbe(probe: Probe, timeout: Promise<string>, log: WatchOptions["log"]): Promise<CheckResult | null> {
  const unanswered = (why: string): CheckResult | null =>
    statedByOthers.has(probe.kind) ? null : toCheckResult(probe, why);
  try {
    const answered = Promise.resolve(probe.check()).then((result) => toCheckResult(probe, result));
    return await Promise.race([answered, timeout.then(unanswered)]);
  } catch (error) {
    log.debug("health check of a component failed", {
      part: probe.kind,
      error: error instanceof Error ? error : undefined,
    });
    const isStoreError = error instanceof StoreUnavailable;
    return unanswered(isStoreError ? storeUnavailableRefusal(error).message : "The check failed: see the bot's log.");
  }
}

function toCheckResult({ kind, name, title }: Probe, result: ProbeResult): CheckResult {
  const { blocksChanges } = componentCatalog[kind];
  const part = { kind, name, title };
  if (result === null) return { ...part, problem: null, stops: false };
  if (typeof result === "string") return { ...part, problem: result, stops: blocksChanges };
  return "loading" in result
    ? { ...part, problem: result.loading, stops: false, isLoading: true }
    : { ...part, problem: result.early, stops: false };
}

interface HealthLogLine {
  readonly level: "info" | "error";
  readonly message: string;
  readonly fields: LogFields;
}

/**
 * Builds the log lines for a component that goes down or recovers, and for changes being blocked or allowed again.
 * Logs at once, except for components that may be down briefly: those are logged only once the outage has lasted.
 */
function healthLogLines(
  before: ReadonlyMap<string, ComponentState>,
  { known, events }: HealthUpdate,
): readonly HealthLogLine[] {
  const changed = [...known].flatMap(([key, state]) => {
    if (componentCatalog[state.kind].toleratesShortOutage) return [];
    const previous = before.get(key);
    if (state.stops === (previous?.stops ?? false)) return [];
    return [state.stops ? outageLine(state, state) : recoveryLine(state, previous?.since ?? state.since)];
  });
  const delayedEvents = events.filter(
    ({ part }) => componentCatalog[part.kind].toleratesShortOutage || !componentCatalog[part.kind].blocksChanges,
  );
  return [...changed, ...delayedEvents.map(toLogLine)];
}

function toLogLine(event: HealthEvent): HealthLogLine {
  return event.kind === "away" ? outageLine(event.part, event) : recoveryLine(event.part, event.since);
}

type Component = Pick<HealthEvent["part"], "kind" | "name">;

function outageLine(
  part: Component & Pick<CheckResult, "stops">,
  { problem, since }: { readonly problem: string | null; readonly since: number },
): HealthLogLine {
  const { alert } = componentCatalog[part.kind];
  const fields = { ...componentFields(part), why: problem, since: new Date(since).toISOString(), runbook: alert };
  // A halt is a decision of people, not a fault.
  if (part.kind === "halt-agents") return { level: "info", message: "agents are refused", fields };
  const level = part.kind === "halt" ? "info" : "error";
  return { level, message: part.stops ? "all changes are refused" : "component is down", fields };
}

function recoveryLine(part: Component, since: number): HealthLogLine {
  const recoveryMessage = part.kind === "halt-agents" ? "agents are allowed again" : "component is back";
  const message = componentCatalog[part.kind].blocksChanges ? "changes are allowed again" : recoveryMessage;
  return { level: "info", message, fields: { ...componentFields(part), since: new Date(since).toISOString() } };
}

const componentFields = ({ kind, name }: Component) => ({ part: kind, ...(name === "" ? {} : { name }) });
