// The demo's configuration of on-call schedules and incidents.
import { trackerSetting } from "./systems.ts";

export const incidentSections = `onCall:
  schedules:
    - { name: primary, static: { members: [U0ANA0001], timeZone: UTC, first: 2024-01-01 } }
    - { name: secondary, static: { members: [U0FINN001], timeZone: UTC, first: 2024-01-01 } }
incidents:
${trackerSetting}  updatesChannel: "#general"
  timeZone: Europe/Berlin
  escalation:
    - schedules: [primary, secondary] # Ana at once, and Finn if nobody leads
`;
