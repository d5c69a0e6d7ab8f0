// Turns a comparison of two policies into what approvers read: what gets easier, what is not known, what gets harder.

import type { Config } from "../../core/config/config.ts";
import { code, type Text } from "../../core/messages/message.ts";
import type { PolicyEffects } from "../../core/policy/policy-effects.ts";
import { formatList } from "../../core/text/format-list.ts";
import { counted } from "../../core/text/plural.ts";
import type { Comparison } from "./comparison.ts";
import { commaList, effectLines, type Line } from "./effect-lines.ts";
import type { Pair } from "./pair.ts";
import { compareRoles } from "./role-lines.ts";
import { settingLines } from "./setting-lines.ts";

/** They are stored with the request. */
const maxLines = 100;

/** `ofRules` describe the rules that were not compared. */
export function describeComparison(
  configs: Pair<Config>,
  comparison: Comparison,
  ofRules: readonly Line[],
): PolicyEffects {
  const roles = compareRoles(configs);
  const effects = effectLines(comparison);
  // A card has room for few lines, and one new member can fill them all.
  const lines = [
    ...effects.filter((line) => !line.isPersonal),
    ...ofRules,
    ...settingLines(configs),
    ...roles.flatMap((role) => role.lines),
    ...effects.filter((line) => line.isPersonal),
  ];
  const newApprovers = lines.filter((line) => line.addsApprovers).map(({ text }) => text);
  const pick = (wanted: Line["direction"]) =>
    limit(
      lines.flatMap(({ direction, text }) => (direction === wanted ? [text] : [])),
      newApprovers,
    );
  return {
    easier: pick("easier"),
    other: pick("other"),
    unknown: limit(unknownLines(comparison)),
    harder: pick("harder"),
    ...(newApprovers.length > 0 && { newApprovers }),
    ...(roles.length > 0 && { roles: roles.map(({ effect }) => effect) }),
  };
}

function limit(lines: readonly Text[], always: readonly Text[] = []): readonly Text[] {
  const kept = lines.filter((line, index) => index < maxLines || always.includes(line));
  if (kept.length === lines.length) return lines;
  return [
    ...kept,
    [`${lines.length - kept.length} more are not listed. Apply the change in smaller steps to see them`],
  ];
}

function unknownLines({ changed, undecidedRules, undecidedVerbs, skippedVerbs }: Comparison): readonly Text[] {
  const codes = (words: Iterable<string>) => commaList([...words].map((word) => [code(word)]));
  const names = new Set(changed.map(({ name }) => name));
  const { own = [], others = [] } = Object.groupBy(undecidedRules, ([name]) => (names.has(name) ? "own" : "others"));
  const lines: readonly (Text | false)[] = [
    skippedVerbs.length > 0 && [
      `${counted(skippedVerbs.length, "verb")} (${formatList(skippedVerbs, 6)}): the policy is too large to compare in full`,
    ],
    ...own.map(([name, keys]) => [`Rule ${name}: it depends on `, ...codes(keys)]),
    undecidedVerbs.size > 0 && [...codes(undecidedVerbs), ": it depends on what is run, changed or granted"],
    others.length > 0 && [
      "Requests that meet the condition of rule ",
      ...commaList(others.map(([name, keys]) => [`${name} (`, ...codes(keys), ")"])),
    ],
  ];
  return lines.filter((text) => text !== false);
}
