// Defines `incidents.drills`: the length of a drill and the team's target times.
import * as s from "../../core/config/settings.ts";

const pattern = "^[1-9][0-9]{0,2}(h([0-9]{1,3}m)?|m)([0-9]{1,3}s)?$";
const length = (says: string, usual: string) => s.duration(says, { default: usual, pattern });

export const drills = s.optional("Drills. Nobody can start one until a rule names `drill start`.", {
  defaultFor: length("How long a drill lasts when the command names no duration.", "30m"),
  maxFor: length("The longest drill.", "2h"),
  targets: s.optional("Times from the start of a drill.", {
    acknowledge: s.duration("Until somebody leads.", { default: "5m" }),
    diagnose: s.duration("Until somebody requests a change of the service.", { default: "10m" }),
    mitigate: s.duration("Until somebody has ended the fault.", { default: "15m" }),
    recover: s.duration("Until the pods are ready after that.", { default: "20m" }),
  }),
});
