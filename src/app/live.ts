// Reopens the outside systems, on-call schedules and access targets when a new configuration is accepted.
// They need no restart.

import type { Config } from "../core/config/config.ts";
import type { Subject } from "../core/person.ts";
import type { AccessTargets } from "../core/ports/access-targets.ts";
import type { OpenBroker } from "../core/ports/broker.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { Log } from "../core/ports/log.ts";
import type { OnCall } from "../core/ports/on-call.ts";
import { openOnCall } from "../identity/on-call/configured.ts";
import { linkedShifts } from "../identity/on-call/linked-shifts.ts";
import { systems } from "../integrations/index.ts";
import { closeSystems, type OpenedSystems, openSystems } from "../integrations/system/open.ts";
import type { Secrets } from "./base.ts";
import { secretLookup } from "./own-secrets.ts";

export interface LiveSystems {
  readonly onCall: OnCall;
  readonly accessTargets: AccessTargets;
  readonly systems: OpenedSystems;
  /** Call this when a new configuration may have been accepted. */
  follow(): void;
  close(): Promise<void>;
}

export interface LiveSystemsSettings {
  /** The most recently accepted configuration. */
  readonly inForce: () => Config;
  readonly secrets: Partial<Secrets>;
  readonly clock: Clock;
  readonly log: Log;
  /** The Slack account of a sign-in. */
  readonly accountOf: (subject: Subject) => string | null;
  /** Replaces the targets that the configuration names. */
  readonly accessTargets?: AccessTargets | undefined;
  /** Replaces NATS. */
  readonly openBroker?: OpenBroker | undefined;
}

/** Opens the configured systems. If `accessTargets` is given, it replaces the systems that grant access. */
export function openConfigured(
  config: Config,
  { secrets, clock, log, accessTargets, openBroker }: Omit<LiveSystemsSettings, "inForce" | "accountOf">,
): Omit<LiveSystems, "follow" | "close"> {
  const known = accessTargets === undefined ? systems : systems.filter(({ members }) => members === undefined);
  const opened = openSystems(known, config, secretLookup(secrets), openBroker);
  const called = (name: string) => opened.all.filter((one) => one.name === name);
  return {
    systems: opened,
    onCall: openOnCall(config.onCall, (name) => called(name).find(({ shifts }) => shifts !== null)?.shifts ?? null, {
      clock,
      log,
    }),
    accessTargets: accessTargets ?? {
      get: (name) => called(name).find(({ members }) => members !== null)?.members ?? null,
    },
  };
}

/** Throws when an environment variable that the configuration names is not set, naming it. */
export function openLiveSystems(settings: LiveSystemsSettings): LiveSystems {
  const { inForce, accountOf } = settings;
  const open = () => {
    const opened = openConfigured(inForce(), settings);
    for (const { withheld: why } of opened.systems.all)
      if (why !== undefined) settings.log.error("a system is not asked", { why });
    return { ...opened, onCall: linkedShifts(opened.onCall, accountOf) };
  };
  let now = open();
  let { digest } = inForce().policy;
  return {
    onCall: {
      schedules: () => now.onCall.schedules(),
      onShift: (name, at) => now.onCall.onShift(name, at),
    },
    accessTargets: { get: (name) => now.accessTargets.get(name) },
    systems: {
      get all() {
        return now.systems.all;
      },
      instances: (system) => now.systems.instances(system),
      logs: () => now.systems.logs(),
      traces: () => now.systems.traces(),
      gauges: () => now.systems.gauges(),
      signals: () => now.systems.signals(),
      pages: () => now.systems.pages(),
      marks: () => now.systems.marks(),
      tracker: () => now.systems.tracker(),
      repositories: () => now.systems.repositories(),
      effects: { get: (key) => now.systems.effects.get(key) },
    },
    follow: () => {
      if (digest === inForce().policy.digest) return;
      const before = now.systems;
      now = open();
      ({ digest } = inForce().policy);
      void closeSystems(before);
    },
    close: () => closeSystems(now.systems),
  };
}
