// `incident severity`: sets an incident's severity.
// That can relax approvals, so a button only opens the form.

import { severities } from "../../core/records/incident-status.ts";
import { isRefusal } from "../../core/refusal.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { optionalParsedWord } from "../../core/verbs/params.ts";
import { headline } from "../../features/incidents/model/message-parts.ts";
import { announcedReply, incidentParam, readSeverity, textField } from "./params.ts";

export const setSeverity = defineOwn({
  name: "incident severity",
  stops: false,
  summary: "Set an incident's severity",
  examples: ["incident severity P0", "incident severity inc-12 P2"],
  params: {
    severity: optionalParsedWord({ usage: "P0..P3", summary: "P0 is the worst" }, readSeverity),
    incident: incidentParam,
  },
  needs: ["incidents"],
  form: async ({ incidents }, args, commandContext) => {
    if (args.severity !== undefined && commandContext.isPressed !== true) return null;
    const incident = await incidents.find(args.incident, commandContext);
    if (isRefusal(incident)) return incident;
    return {
      title: "Change severity",
      submit: "Set",
      intro: `${incident.id}: ${headline(incident)}. P0 is the worst. The policy may ask for fewer approvals once you have set it.`,
      text: `incident severity ${incident.id}`,
      fields: [
        {
          ...textField("severity", "Severity", args.severity ?? incident.severity),
          kind: "choice",
          choices: severities,
        },
      ],
    };
  },
  run: async ({ incidents }, { incident, severity }, commandContext) => {
    if (severity === undefined) throw new Error("the form asks for a missing severity");
    return announcedReply(
      await incidents.act(incident, { kind: "severity", severity }, commandContext),
      ({ id }) => `${id} is ${severity}.`,
    );
  },
});
