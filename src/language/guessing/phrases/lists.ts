// Turns a verb with a list into one sentence for each item, in which a value stays with its own target.

import type { Segment } from "./segments.ts";
import type { Word } from "./sentence.ts";

export interface Item {
  /** The words from the verb on that all items share. */
  readonly head: readonly Word[];
  readonly before: readonly Word[];
  readonly target: readonly Word[];
  readonly after: readonly Word[];
  /** The segment in which it appeared. */
  readonly segment: Segment;
  /** The other segment whose values and time this item shares, if any. */
  readonly sharedWith?: Segment;
}

/** `segments` are a segment with a verb and the items after it. Returns null if a value's target is unclear. */
export function listItems(segments: readonly Segment[]): readonly Item[] | null {
  const [first] = segments;
  if (first === undefined) return [];
  const start = first.words.findIndex((word) => word === first.target[0] || word === first.values[0]);
  const head = start === -1 ? first.words : first.words.slice(0, start);
  const items = segments.map((segment): Item => {
    const words = segment === first ? segment.words.slice(head.length) : segment.words;
    const { target } = segment;
    const index = words.findIndex(({ from }) => from === target[0]?.from);
    return index === -1
      ? { head, before: [], target, after: words, segment }
      : { head, before: words.slice(0, index), target, after: words.slice(index + target.length), segment };
  });
  if (segments.length === 1) return items;
  // The first segment may hold only the verb, as in “scale: cart to 3”.
  if (first.target.length === 0) return first.values.length > 0 ? null : pairValues(withDirections(items.slice(1)));
  return pairValues(withDirections(items));
}

/** In “a down by 2 and b by 1”, b goes down too. */
function withDirections(items: readonly Item[]): readonly Item[] {
  const findDirection = ({ after }: Item) => after.find(({ text }) => /^(?:up|down|in|out|back)$/.test(text));
  return items.map((item, index) => {
    const direction = items.slice(0, index).map(findDirection).findLast(Boolean);
    return direction && item.after[0]?.text === "by" ? { ...item, after: [direction, ...item.after] } : item;
  });
}

const hasValue = ({ value }: Word): boolean => value !== null;
const hasOnlyTarget = ({ after, segment }: Item): boolean => segment.values.length === 0 && after.length === 0;

function pairValues(all: readonly Item[]): readonly Item[] | null {
  const paired: Item[] = [];
  const hasObject = all.some(({ segment }) => segment.target.length > 0 && !segment.isPlace);
  for (let index = 0; index < all.length;) {
    const isNamed = ({ segment }: Item): boolean => segment.target.length > 0 && !(hasObject && segment.isPlace);
    const withTarget = takeWhile(all.slice(index), isNamed);
    const targetless = takeWhile(all.slice(index + withTarget.length), (item) => !isNamed(item));
    const items = targetless.length === 0 ? shareValues(withTarget) : pairTargetless(withTarget, targetless);
    if (items === null) return null;
    paired.push(...items);
    index += withTarget.length + targetless.length;
  }
  const isRespective = all.some(({ after }) => after.some(({ text }) => text === "respectively"));
  return isRespective && all.every(({ target }) => target.length > 0) && paired.some(({ sharedWith }) => sharedWith)
    ? null
    : paired;
}

function takeWhile(items: readonly Item[], predicate: (item: Item) => boolean): readonly Item[] {
  const end = items.findIndex((item) => !predicate(item));
  return end === -1 ? items : items.slice(0, end);
}

/** Shares a value between names: “a and b to 3”, “3 pods for a and b”. A name between two values gets neither. */
function shareValues(items: readonly Item[]): readonly Item[] {
  return items.map((item, index) => {
    if (!hasOnlyTarget(item)) return item;
    const [earlier, later] = [
      items.slice(0, index).findLast((other) => !hasOnlyTarget(other)),
      items.slice(index).find((other) => !hasOnlyTarget(other)),
    ];
    const leadingSource = earlier?.before.some(hasValue) ? earlier : undefined;
    const endsList = earlier !== undefined && item.segment.joiner === "and" && items[index + 1]?.segment.joiner === ",";
    const trailingSource = later?.before.some(hasValue) || endsList ? undefined : later;
    const source = leadingSource && trailingSource ? undefined : (leadingSource ?? trailingSource);
    if (source === undefined) return item;
    return { ...item, before: leadingSource?.before ?? item.before, after: source.after, sharedWith: source.segment };
  });
}

/** `targetless` items have only values or a place, like “and 5” in “a and b to 3 and 5”. */
function pairTargetless(withTarget: readonly Item[], targetless: readonly Item[]): readonly Item[] | null {
  const last = withTarget.at(-1);
  if (last === undefined) return null;
  const list = withTarget.slice(withTarget.slice(0, -1).findLastIndex((item) => !hasOnlyTarget(item)) + 1);
  const earlier = shareValues(withTarget.slice(0, -list.length));
  const itemWords = ({ before, target, after }: Item): readonly Word[] => [...before, ...target, ...after];
  if (targetless.every(({ segment }) => segment.isPlace && segment.values.length === 0)) {
    // “in staging and production”: the place is the word after the last “in”.
    const index = last.after.findLastIndex(({ text }) => /^(?:in|on)$/.test(text));
    const withPlace = (item: Item, { target, segment }: Item): Item => ({
      ...item,
      after: [...item.after.slice(0, index + 1), ...target],
      segment,
    });
    return index === -1
      ? [...shareValues(withTarget), ...targetless]
      : [
          ...earlier,
          ...shareValues(list).flatMap((item) => [item, ...targetless.map((place) => withPlace(item, place))]),
        ];
  }
  const [value, ...more] = last.segment.values;
  if (value === undefined && targetless.length === 1)
    return shareValues([
      ...withTarget.slice(0, -1),
      { ...last, after: [...last.after, ...targetless.flatMap(itemWords)] },
    ]);
  if (list.length === 1 && value !== undefined)
    return [
      ...earlier,
      last,
      ...targetless.map((item) => ({ ...last, before: [], after: itemWords(item), segment: item.segment })),
    ];
  // In “a and b to 3 and 5 for 2 hours”, the length holds for both.
  const isLength = (word: Word): boolean => word.value?.kind === "DURATION" && value?.value?.kind !== "DURATION";
  const values = [value, ...targetless.flatMap(({ segment }) => segment.values).filter((word) => !isLength(word))];
  const hasValueForEach = more.length === 0 && values.length === list.length && targetless.length === list.length - 1;
  if (value === undefined || !hasValueForEach || !last.after.includes(value)) return null;
  const tail = targetless.at(-1)?.after ?? [];
  if (targetless.slice(0, -1).some(({ after }) => after.some(isLength))) return null;
  const unit = tail.filter(
    (word, index) =>
      tail.slice(index, index + 2).some(isLength) || (!hasValue(word) && !/^(?:to|for)$/.test(word.text)),
  );
  const after = (index: number) => [
    ...last.after.map((word) => (word === value ? (values[index] ?? word) : word)),
    ...unit,
  ];
  return [...earlier, ...list.map((item, index) => ({ ...item, after: after(index), sharedWith: last.segment }))];
}
