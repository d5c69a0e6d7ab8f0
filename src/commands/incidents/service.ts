// `incident service`: sets the service of an incident, which commands in its channel refer to.

import { serviceText } from "../../core/records/incident-status.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { word } from "../../core/verbs/params.ts";
import { announcedReply, incidentParam } from "./params.ts";

export const setService = defineOwn({
  name: "incident service",
  stops: false,
  summary: "Say which service an incident is about",
  examples: ["incident service checkout", "incident service inc-12 production:shop/cart"],
  params: {
    service: word({ usage: "TARGET", summary: "a workload, a namespace or a cluster" }),
    incident: incidentParam,
  },
  needs: ["incidents"],
  run: async ({ incidents }, args, commandContext) => {
    const service = await incidents.serviceOf(args.service, commandContext);
    if (isRefusal(service)) return service;
    return announcedReply(
      await incidents.act(args.incident, { kind: "service", service }, commandContext),
      ({ id }) => `${id} is about ${serviceText(service)}.`,
    );
  },
});
