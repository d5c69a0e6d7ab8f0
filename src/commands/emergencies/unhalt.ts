// `unhalt`: ends a `halt`; `unhalt agents` ends a `halt agents`. Neither ends the other halt.

import { draft } from "../../changes/drafts/change.ts";
import { type Halt, type HaltSetting, haltTexts } from "../../core/records/halt.ts";
import { refuse } from "../../core/refusal.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { agentsParam, readHalts } from "./restrictions/halted.ts";

const allChangesTexts = {
  setting: "halted",
  other: "agents-halted",
  what: "Changes",
  undo: "Halt again",
  risk: "Approved requests start at once, unless they have expired.",
} as const;

const agentsTexts = {
  setting: "agents-halted",
  other: "halted",
  what: "Agents",
  undo: "Halt agents again",
  risk: "Agents are answered again. Their approved requests start at once, unless they have expired.",
} as const;

export const unhalt = defineChange({
  name: "unhalt",
  intent: "other",
  usableBy: [],
  stops: false,
  schema: 1,
  summary: "Allow changes or agents again after a halt",
  examples: ["unhalt because the loop is fixed", "unhalt agents because the loop is fixed"],
  params: { only: agentsParam("end the halt of agents") },
  needs: ["requests"],
  observe: readHalts,
  decide: (halts, { only }) => {
    const [halted, otherHalt] = only === undefined ? [halts.halted, halts.agents] : [halts.agents, halts.halted];
    const { setting, other, what, undo, risk } = only === undefined ? allChangesTexts : agentsTexts;
    if (halted === null)
      return refuse(
        "already-so",
        `${what} are not halted.`,
        otherHalt === null ? "Open requests: `/ops approvals`" : otherHaltHint(other, otherHalt),
      );
    return draft({
      title: `Allow ${what.toLowerCase()} again (halted by ${halted.by}: ${halted.reason})`,
      changes: [{ kind: "setting", setting, before: { by: halted.by, at: halted.at }, after: null }],
      goals: [{ kind: "setting", setting, value: false }],
      undo: { kind: "command", invocation: { verb: "halt", args: only === undefined ? {} : { only } }, says: undo },
      risks: [{ kind: "resumes-execution", level: "medium", says: risk, object: "" }],
    });
  },
});

function otherHaltHint(setting: HaltSetting, { by, reason }: Halt): string {
  const { what, unhalt: command } = haltTexts[setting];
  return `But ${by} has halted ${what.toLowerCase()} (“${reason}”). To continue: \`/ops ${command} because REASON\``;
}
