// Converts the configuration's on-call schedules into servers of the system that hosts them.
import type { Config, ScheduleConfig } from "../../core/config/config.ts";
import type { ShiftSource } from "../../core/ports/on-call.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { ConfiguredServer } from "./define.ts";

type HostedSchedule = Exclude<ScheduleConfig, { readonly kind: "static" }>;
type Schedule<Kind> = Extract<HostedSchedule, { readonly kind: Kind }>;

/** Selects the schedules of one kind. `read` adds the URL, token and settings that are specific to the system. */
export function schedules<Kind extends HostedSchedule["kind"], Settings>(
  kind: Kind,
  read: (schedule: Schedule<Kind>) => Pick<ConfiguredServer<Settings>, "url" | "tokenEnv" | "settings">,
): (config: Config) => readonly ConfiguredServer<Settings>[] {
  const isOfKind = (schedule: ScheduleConfig): schedule is Schedule<Kind> => schedule.kind === kind;
  return ({ onCall }) =>
    onCall.schedules.filter(isOfKind).map((schedule) => {
      const { name, auth, privateAddresses } = schedule;
      const called = `on-call schedule ${name}`;
      return { name, title: called, called, auth, caFile: null, privateAddresses, clusters: [], ...read(schedule) };
    });
}

/** The health check of a schedule: it must answer for any time range. */
export async function checkShiftSource(source: ShiftSource): Promise<Refusal | null> {
  const shifts = await source.between(0, 1);
  return isRefusal(shifts) ? shifts : null;
}
