// Answers a line whose command lacks the dashes before it, such as `exec cart ls -l`. That is a guess, so it gets no button.

import { retypePart } from "../../../core/hint.ts";
import { detailOf, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { isShellAlone } from "../../../core/verbs/script.ts";
import { commandText, keyValuesParam } from "../../../dispatch/resolve/command-text.ts";
import { isBuiltInKind } from "../../../dispatch/resolve/kind-names.ts";
import type { Parsed } from "../../../dispatch/resolve/parsed.ts";
import { readTarget } from "../../../dispatch/resolve/target.ts";
import { maxSuggestionLength } from "../fix-value.ts";
import { isConsole } from "./consoles.ts";
import { refuseTerminal, withoutKubectl } from "./kubectl-exec.ts";
import type { VerbatimLine } from "./split.ts";

type LineParser = (line: VerbatimLine) => Parsed | Refusal;

/** A valid line stays as it is, because the word after the target may name a command. */
export function withDashesHint(line: VerbatimLine, parseLine: LineParser): Parsed | Refusal {
  const asTyped = parseLine(line);
  const found = mayLackDashes(asTyped) ? splitAfterTarget(line, parseLine) : null;
  if (found === null) return !isRefusal(asTyped) && isOnlyTerminal(line, asTyped) ? refuseTerminal(asTyped) : asTyped;
  const { start, head, tail } = found;
  if (isShellAlone(tail) || (withoutKubectl(head, line.action).wantsTerminal && isConsole(tail)))
    return refuseTerminal(start);
  // The parser knows best what is wrong with a named command's `KEY=VALUE`.
  if (/^[\w-]+\s+[\w.-]+=/.test(tail)) return asTyped;
  const meant = parseLine({ ...line, head, tail });
  if (isRefusal(meant) && meant.code === "contains-credential") return meant;
  // Whatever is suggested with such a target would be refused as well.
  if (hasInvalidTarget(start)) return asTyped;
  const format = (parsed: Parsed): string => commandText(parsed.action, parsed.typed, { ...parsed, place: parsed });
  const name = findPossibleName(start, tail);
  const { namedBy = "name" } = line.action.runsText ?? {};
  const [noun, own] = namedBy === "query" ? ["query", "SQL"] : ["command", "A command"];
  if (name !== undefined)
    return refuse(
      "too-many-words",
      `If ${name} is a named ${noun}, give its values as KEY=VALUE.`,
      `Or let a form ask for each KEY=VALUE: \`/ops ${format({ ...start, typed: { ...start.typed, [namedBy]: name } })}\`. ${own} of your own goes after --.`,
    );
  const whole = isRefusal(meant) ? "" : format(meant);
  const command = whole !== "" && whole.length <= maxSuggestionLength ? whole : `${format(start)} -- COMMAND`;
  const named = keyValuesParam(line.action) === null ? "" : ` A named ${noun} takes its values as KEY=VALUE.`;
  return refuse("too-many-words", `${line.action.name} needs -- before the text that it runs.`, [
    retypePart(command),
    `The bot's own flags and the reason go before the dashes.${named}`,
  ]);
}

const hasInvalidTarget = ({ typed: { target } }: Parsed): boolean =>
  target !== undefined && isRefusal(readTarget(target, isBuiltInKind));

/** `exec -it cart` has no command, so it can only mean a shell. */
const isOnlyTerminal = ({ head, action }: VerbatimLine, { typed }: Parsed): boolean =>
  typed.target !== undefined && typed.name === undefined && withoutKubectl(head, action).wantsTerminal;

/** The parser does not know the configured names. A named command takes no flags, and its values rarely look like paths. */
function findPossibleName({ action, typed }: Parsed, tail: string): string | undefined {
  // No statement begins with a word that has a dash.
  if ("query" in action.params) return /^([a-z][a-z\d]*-[a-z\d-]{1,40})\s/i.exec(tail)?.[1];
  if (!("name" in action.params) || Object.keys(typed).some((key) => key !== "target")) return undefined;
  return /^([a-z][a-z\d-]{0,62})(?:\s+\w[\w.:@+=-]*)+$/i.exec(tail.replace(/\sbecause\s.*/is, ""))?.[1];
}

function mayLackDashes(parsed: Parsed | Refusal): boolean {
  if (!isRefusal(parsed))
    return isShellAlone(parsed.typed.name ?? "") || /^[^=]+(?: |$)/.test(parsed.typed.values?.split(" ")[0] ?? "");
  // The words after the name are no KEY=VALUE.
  if (parsed.code === "bad-argument") return parsed.cause === "not-key-value";
  const hasTypo = typeof detailOf(parsed, "wrong-flag")?.meant === "string";
  return !hasTypo && ["unknown-flag", "too-many-words", "bad-value", "unclosed-quote"].includes(parsed.code);
}

/** The verb, its flags and the target are within this many words. */
const maxWords = 12;

function splitAfterTarget(line: VerbatimLine, parseLine: LineParser) {
  const text = line.head.trim().replace(/^`([^`]+)`$/, "$1");
  for (const { index } of [...text.slice(0, 600).matchAll(/(?<=\s)(?!because\b)[\w./$]/gi)].slice(0, maxWords)) {
    const head = text.slice(0, index);
    const start = parseLine({ ...line, head });
    if (isRefusal(start)) continue;
    const { target, database } = start.typed;
    if (database === undefined && (target === undefined || isBuiltInKind(target))) continue;
    return /\sbecause\s/i.test(head) ? null : { start, head, tail: text.slice(index) };
  }
  return null;
}
