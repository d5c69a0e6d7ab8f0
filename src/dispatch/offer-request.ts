// Formats the command that requests what a dry run has shown.

import { isDeepStrictEqual } from "node:util";
import type { Plan } from "../core/records/plan.ts";
import { isRefusal } from "../core/refusal.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import type { ResolvedCommand } from "./handling.ts";
import { commandText } from "./parse/command-text.ts";
import { parse } from "./parse/parse.ts";
import type { Verbs } from "./parse/parsed.ts";

/** Well within what the value of a button holds. */
const maxLength = 1_000;

/** Returns null for anybody but a person in Slack, and where the text would hold a secret or be read as another command. */
export function commandToRequest(verbs: Verbs, resolved: ResolvedCommand, plan: Plan): string | null {
  const { input, person, parsed, invoked, commandContext } = resolved;
  if (input.isFromPerson !== true || person.agent !== undefined || input.document !== null || plan.sensitive)
    return null;
  if (plan.changes.some((change) => change.kind === "effect" && change.unshown !== undefined)) return null;
  // Whoever presses a shared button must not get the reason of somebody else.
  const reason = commandContext.isShared ? null : parsed.reason;
  const { args } = invoked.invocation;
  const command = commandText(invoked.action, args, { reason });
  const sent = escapedText(command);
  if (sent.length > maxLength || /[`\n]/.test(command)) return null;
  const reparsed = parse(sent, verbs);
  if (isRefusal(reparsed) || reparsed.action.name !== invoked.action.name || reparsed.reason !== reason) return null;
  return isDeepStrictEqual({ ...reparsed.typed }, { ...args }) ? command : null;
}
