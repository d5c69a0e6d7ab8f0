// `drill stop`: ends a drill. Its undo was approved with its start, so it needs no votes.
import { defineOwn } from "../../core/verbs/action.ts";
import { confirmationReply, incidentParam } from "../incidents/params.ts";

export const stopDrill = defineOwn({
  name: "drill stop",
  stops: true,
  summary: "End a drill and undo its fault",
  examples: ["drill stop", "drill stop inc-12"],
  params: { incident: incidentParam },
  needs: ["drills"],
  run: async ({ drills }, { incident }, commandContext) =>
    confirmationReply(
      await drills.stop(incident, commandContext),
      ({ id }) => `The drill ${id} has ended. The bot undoes what is left of its fault and reports in its channel.`,
    ),
});
