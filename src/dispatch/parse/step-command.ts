// Checks whether a command may be a step of a runbook or a schedule.

import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { undoIfWorseParam } from "../../core/verbs/undo-if-worse.ts";
import type { Automation } from "../../core/verbs/verb-traits.ts";
import { isBuiltInKind } from "./kind-names.ts";
import { parse } from "./parse.ts";
import type { Parsed, Verbs } from "./parsed.ts";
import { readTarget } from "./target.ts";

/** Parses a complete command. A word that still holds a `{{placeholder}}` counts as valid. */
export function parseStepCommand(text: string, verbs: Verbs, by: Automation = "runbooks"): Parsed | Refusal {
  const parsed = parse(text, verbs);
  if (isRefusal(parsed)) return parsed;
  const { usableBy, name } = parsed.action;
  const usage = `Usage: \`/ops help ${name}\``;
  if (!usableBy.includes(by))
    return refuse("bad-argument", `“${name}” can't run in a runbook or a schedule.`, `A person must type it. ${usage}`);
  if (parsed.dryRun)
    return refuse("bad-argument", `With --dry-run, “${name}” would change nothing.`, `Leave it out. ${usage}`);
  if (undoIfWorseParam in parsed.typed)
    return refuse(
      "no-exact-undo",
      "A step can't have --undo-if-worse: only its run undoes it.",
      `Leave it out. ${usage}`,
    );
  const wrong = checkArgs(parsed);
  return wrong === null ? parsed : refuse(wrong.code, wrong.message, usage);
}

function checkArgs({ action, typed }: Parsed): Pick<Refusal, "code" | "message"> | null {
  for (const [key, { place, optional, read }] of Object.entries(action.params)) {
    const word = typed[key];
    if (place === "document" || place === "field" || word?.includes("{{") === true) continue;
    if (place === "target" && word === undefined && !optional)
      return { code: "missing-argument", message: `“${action.name}” needs a target.` };
    const value = place === "target" ? readTarget(word ?? "", isBuiltInKind) : read(word);
    if (isRefusal(value)) return value;
  }
  return null;
}
