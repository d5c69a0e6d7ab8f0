// `incident show`: shows an incident's summary in any channel.

import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { incidentChannelSpan } from "../../features/incidents/model/message-parts.ts";
import { summaryMessage } from "../../features/incidents/model/summary.ts";
import { incidentParam } from "./params.ts";

export const showIncident = defineRead({
  name: "incident show",
  usableBy: ["runbooks", "schedules"],
  shows: [],
  summary: "Show how an incident stands",
  examples: ["incident show", "incident show inc-12"],
  params: { incident: incidentParam },
  needs: ["incidents"],
  observe: async ({ incidents }, args, commandContext) => {
    const incident = await incidents.find(args.incident, commandContext);
    return isRefusal(incident) ? incident : { incident, config: incidents.config() };
  },
  answer: ({ incident, config }, _, { channelId }) => {
    const summary = summaryMessage(incident, config);
    if ((incident.room.channelId ?? channelId) === channelId) return summary;
    return {
      ...summary,
      parts: [...summary.parts, { kind: "text", text: ["Channel: ", incidentChannelSpan(incident)] }],
    };
  },
});
