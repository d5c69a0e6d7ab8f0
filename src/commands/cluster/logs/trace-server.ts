// Chooses which configured trace server a command should ask.
import type { Systems, TraceServer } from "../../../core/ports/systems.ts";
import type { Refusal } from "../../../core/refusal.ts";
import { serverFor } from "./server-for.ts";

interface Asked {
  readonly cluster?: string | null | undefined;
  /** Selects a server by its name alone. */
  readonly instance?: string | undefined;
  /** Selects a type of system, or a server by its name. */
  readonly system?: string | undefined;
}

export function traceServerFor(
  systems: Pick<Systems, "traces">,
  { cluster = null, instance, system }: Asked,
): TraceServer | Refusal {
  const all = systems.traces();
  const ofSort = all.filter((one) => one.system === system);
  const sort = { title: "trace system", known: "jaeger, zipkin or tempo" };
  return ofSort.length > 0
    ? serverFor(ofSort, { cluster, named: instance }, sort)
    : serverFor(all, { cluster, named: system ?? instance }, sort);
}
