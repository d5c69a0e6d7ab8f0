// Defines the PagerDuty integration, which reads on-call schedules.
import { defineSystem } from "../system/define.ts";
import { checkShiftSource, schedules } from "../system/schedule.ts";
import { onCalls } from "./on-calls.ts";

export const pagerduty = defineSystem({
  name: "pagerduty",
  title: "PagerDuty",
  configured: schedules("pagerduty", ({ name, schedule, people, api: url, tokenEnv = null }) => ({
    url,
    tokenEnv,
    settings: { name, schedule, people },
  })),
  headers: { accept: "application/vnd.pagerduty+json;version=2", "content-type": "application/json" },
  authorization: (token) => `Token token=${token}`,
  open: onCalls,
  examine: checkShiftSource,
  shifts: (source) => source,
});
