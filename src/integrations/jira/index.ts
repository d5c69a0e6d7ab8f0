// Defines Jira Cloud and Jira Data Center as trackers for incident follow-ups.

import type { TrackerSettings } from "../../core/config/tracker.ts";
import type { Tracker } from "../../core/ports/tracker.ts";
import { defineSystem } from "../system/define.ts";
import { defineTracker } from "../system/tracker.ts";
import { jiraTracker } from "./tracker.ts";

export const jira = defineSystem<Tracker, TrackerSettings>({
  ...defineTracker("jira", "Jira", ["jira-cloud", "jira-data-center"]),
  authorization: (token) =>
    token.includes(":") ? `Basic ${Buffer.from(token).toString("base64")}` : `Bearer ${token}`,
  open: jiraTracker,
});
