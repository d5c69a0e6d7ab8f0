// Tells the parts of a sentence that ask for something from its remarks.

import { isChange } from "./read-part.ts";
import { withClasses } from "./samples.ts";
import type { Word } from "./sentence.ts";
import type { Simple } from "./simple-sentences.ts";

/** `lists` has one list for each verb. Empty if the sentence must be read as a whole. */
export function askedIn(lists: readonly (readonly Simple[])[]): readonly Simple[] {
  const isAsked = (list: readonly Simple[]): boolean =>
    (lists.length === 1 && list.length > 1) || list.some(({ command }) => command?.isAsked);
  const asked = lists.filter(isAsked).flatMap((list) => list.filter(({ command }) => command !== null));
  const { action, typed = {} } = asked[0]?.command?.parsed ?? {};
  // A note or a title goes on to the end of the line, and a watch is what waits for something.
  const hasText = Object.entries(action?.params ?? {}).some(
    ([key, { isProse }]) => isProse && (key in typed || lists.length > 1),
  );
  const isWatch = action?.name === "watch" && asked.length === 1;
  return hasText || isWatch || lists.some((list, at) => continuesReport(list, lists[at - 1] ?? [])) ? [] : asked;
}

const isChangeWord = ({ stem }: Word): boolean => withClasses(stem).includes("CHANGED");

/** In “I will restart a and drain b”, the second verb is no more an order than the first. */
function continuesReport([first]: readonly Simple[], before: readonly Simple[]): boolean {
  const head = before[0]?.item.head ?? [];
  const isReport = head.findIndex(isChangeWord) > 0 && !before.some(({ command }) => isChange(command));
  return isReport && first !== undefined && isChange(first.command) && /^(?:and|or)$/.test(first.item.segment.joiner);
}
