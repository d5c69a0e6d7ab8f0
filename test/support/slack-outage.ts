// Takes the local Slack away and brings it back, as the demo's pager does.
export { type SlackOutage, takeSlackAway } from "../../demo/slack/outage.ts";
