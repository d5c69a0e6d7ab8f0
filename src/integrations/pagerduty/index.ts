// Defines the PagerDuty integration, which reads on-call schedules.
import { defineSystem } from "../system/define.ts";
import { examineShifts, schedules } from "../system/schedule.ts";
import { onCalls } from "./on-calls.ts";

export const pagerduty = defineSystem({
  name: "pagerduty",
  title: "PagerDuty",
  configured: schedules("pagerduty", ({ name, schedule, people, api: url, tokenEnv }) => ({
    ...{ url, tokenEnv, settings: { name, schedule, people } },
  })),
  headers: { accept: "application/vnd.pagerduty+json;version=2", "content-type": "application/json" },
  authorization: (token) => `Token token=${token}`,
  open: onCalls,
  examine: examineShifts,
  shifts: (source) => source,
  standIn: async () => (await import("./stand-in.ts")).pagerDutyStandIn([]),
});
