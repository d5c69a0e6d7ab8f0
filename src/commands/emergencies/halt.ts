// `halt`: stops all execution until `unhalt`, while reads and votes go on.
// `halt agents` stops only agents, including their reads.

import { draft } from "../../changes/drafts/change.ts";
import { haltTexts } from "../../core/records/halt.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { agentsParam, readHalts } from "./restrictions/halted.ts";

const allChangesTexts = {
  setting: "halted",
  what: "all changes",
  undo: "Allow changes again",
  risk: "No request starts until somebody types `/ops unhalt`.",
} as const;

const agentsTexts = {
  setting: "agents-halted",
  what: "agents",
  undo: "Allow agents again",
  risk: "Agents are refused, and nothing that they proposed starts, until somebody types `/ops unhalt agents`.",
} as const;

export const halt = defineChange({
  name: "halt",
  intent: "other",
  usableBy: [],
  stops: true,
  schema: 1,
  summary: "Stop all changes by the bot at once, or only agents",
  examples: ["halt because the deploy bot is looping", "halt agents because one of them is looping"],
  params: { only: agentsParam("stop only agents and what they proposed") },
  needs: ["requests"],
  observe: readHalts,
  decide: (halts, { only }, commandContext) => {
    const halted = only === undefined ? halts.halted : halts.agents;
    const { setting, what, undo, risk } = only === undefined ? allChangesTexts : agentsTexts;
    if (halted !== null) {
      return refuse(
        "already-so",
        `${halted.by} has already halted ${what} (“${halted.reason}”).`,
        `To continue: \`/ops ${haltTexts[setting].unhalt} because REASON\``,
      );
    }
    return draft({
      title: `Halt ${what}`,
      changes: [
        {
          kind: "setting",
          setting,
          before: null,
          after: { by: commandContext.person.name, at: commandContext.requestedAt },
        },
      ],
      goals: [{ kind: "setting", setting, value: true }],
      undo: { kind: "command", invocation: { verb: "unhalt", args: only === undefined ? {} : { only } }, says: undo },
      risks: [{ kind: "stops-execution", level: "medium", says: risk, object: "" }],
      notes: ["Changes that were already sent are still watched to their end."],
    });
  },
});
