// An on-call schedule of the configuration as a server of the system that keeps it.
import type { Config, ScheduleConfig } from "../../core/config/config.ts";
import type { ShiftSource } from "../../core/ports/on-call.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { Configured } from "./define.ts";

type Kept = Exclude<ScheduleConfig, { readonly kind: "static" }>;
type Schedule<Kind> = Extract<Kept, { readonly kind: Kind }>;

/** Of one kind, with what is this system's alone. */
export function schedules<Kind extends Kept["kind"], Settings>(
  kind: Kind,
  read: (schedule: Schedule<Kind>) => Pick<Configured<Settings>, "url" | "tokenEnv" | "settings">,
): (config: Config) => readonly Configured<Settings>[] {
  const isOfKind = (schedule: ScheduleConfig): schedule is Schedule<Kind> => schedule.kind === kind;
  return ({ onCall }) =>
    onCall.schedules.filter(isOfKind).map((schedule) => {
      const { name, privateAddresses } = schedule;
      const called = `on-call schedule ${name}`;
      return { ...{ name, title: called, called, caFile: null, privateAddresses, clusters: [] }, ...read(schedule) };
    });
}

/** Whatever time is asked about, it must answer. */
export async function examineShifts(source: ShiftSource): Promise<Refusal | null> {
  const shifts = await source.between(0, 1);
  return isRefusal(shifts) ? shifts : null;
}
