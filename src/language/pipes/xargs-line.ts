// Reads the last stage of a pipe, `xargs kubectl delete …` or `xargs kubectl scale …`.

import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import type { Parsed, Verbs } from "../../dispatch/resolve/parsed.ts";
import { parse } from "../parse/parse.ts";
import { tokenize } from "../parse/tokens.ts";
import { kubectl } from "../parse/tools/kubectl.ts";
import { firstWord, readLine } from "../parse/tools/line.ts";
import { translate } from "../parse/tools/translate.ts";

export interface NamedChange {
  readonly parsed: Parsed;
  /** What the command leaves out of kubectl's line. */
  readonly note: string;
}

interface Xargs {
  readonly action: AnyAction;
  readonly withNames: (names: readonly string[]) => NamedChange | Refusal;
}

/** These say only how often xargs runs the command, and whether it does so without input. */
const harmlessOption = /-r|-t|--no-run-if-empty|--verbose|-[nLP] ?\d+|--max-(?:args|procs|lines)=\d+/.source;
const stage = new RegExp(`^\\|\\s*xargs(?:\\s+(?:${harmlessOption}|-I ?(?<slot>\\S+)))*\\s+(?<line>[a-z][^|;&<>$]*)$`);

/** Returns null for any other text. */
export function readXargs(text: string, verbs: Verbs): Xargs | null {
  const { slot, line = "" } = stage.exec(text)?.groups ?? {};
  const all = tokenize(line);
  if (isRefusal(all) || !kubectl.names.includes(all[0] ?? "")) return null;

  const because = all.findIndex((word) => word.toLowerCase() === "because");
  const [words, reason] = because === -1 ? [all, []] : [all.slice(0, because), all.slice(because)];
  const verb = firstWord(words.slice(1), kubectl);
  const action = /^(?:delete|scale)$/.test(verb) ? verbs.get(verb) : undefined;
  if (action === undefined) return null;

  // Beside the listed names, the line may have only their kind.
  const mark = slot?.replaceAll(/["']/g, "");
  const own = readLine(words.slice(1), kubectl, { typed: verb, command: "" })?.words ?? [];
  const [kind, ...others] = own.filter((word) => word !== mark);
  const isFilled = mark === undefined || own.includes(mark);
  if (others.length > 0 || kind?.includes("/") || !isFilled) return null;

  const start = words.filter((word) => word !== mark);
  return { action, withNames: (names) => toCommand([...start, ...names, ...reason], verbs) };
}

function toCommand(words: readonly string[], verbs: Verbs): NamedChange | Refusal {
  const translated = translate(words, verbs);
  if (translated === null || translated.isInstead)
    return refuse("bad-argument", "The bot can't read the command after xargs.", "Type it with the names.");

  const parsed = parse(escapedText(translated.command), verbs);
  return isRefusal(parsed) ? parsed : { parsed, note: translated.note };
}
