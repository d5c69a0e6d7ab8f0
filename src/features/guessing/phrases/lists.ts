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
    const at = words.findIndex(({ from }) => from === target[0]?.from);
    return at === -1
      ? { head, before: [], target, after: words, segment }
      : { head, before: words.slice(0, at), target, after: words.slice(at + target.length), segment };
  });
  if (segments.length === 1) return items;
  // The first segment may hold only the verb, as in “scale: cart to 3”.
  if (first.target.length === 0) return first.values.length > 0 ? null : pairValues(items.slice(1));
  return pairValues(items);
}

const hasValue = ({ value }: Word): boolean => value !== null;
const isBare = ({ after, segment }: Item): boolean => segment.values.length === 0 && after.length === 0;

function pairValues(all: readonly Item[]): readonly Item[] | null {
  const done: Item[] = [];
  const hasObject = all.some(({ segment }) => segment.target.length > 0 && !segment.isPlace);
  for (let at = 0; at < all.length; ) {
    const isNamed = ({ segment }: Item): boolean => segment.target.length > 0 && !(hasObject && segment.isPlace);
    const named = takeWhile(all.slice(at), isNamed);
    const loose = takeWhile(all.slice(at + named.length), (item) => !isNamed(item));
    const items = loose.length === 0 ? shareValues(named) : withLoose(named, loose);
    if (items === null) return null;
    done.push(...items);
    at += named.length + loose.length;
  }
  const isRespective = all.some(({ after }) => after.some(({ text }) => text === "respectively"));
  return isRespective && all.every(({ target }) => target.length > 0) && done.some(({ sharedWith }) => sharedWith)
    ? null
    : done;
}

function takeWhile(items: readonly Item[], fits: (item: Item) => boolean): readonly Item[] {
  const end = items.findIndex((item) => !fits(item));
  return end === -1 ? items : items.slice(0, end);
}

/** Shares a value between names: “a and b to 3”, “3 pods for a and b”. A name between two values gets neither. */
function shareValues(items: readonly Item[]): readonly Item[] {
  return items.map((item, at) => {
    if (!isBare(item)) return item;
    const [earlier, later] = [
      items.slice(0, at).findLast((other) => !isBare(other)),
      items.slice(at).find((other) => !isBare(other)),
    ];
    const leads = earlier?.before.some(hasValue) ? earlier : undefined;
    const endsList = earlier !== undefined && item.segment.joiner === "and" && items[at + 1]?.segment.joiner === ",";
    const trails = later?.before.some(hasValue) || endsList ? undefined : later;
    const source = leads && trails ? undefined : (leads ?? trails);
    if (source === undefined) return item;
    return { ...item, before: leads?.before ?? item.before, after: source.after, sharedWith: source.segment };
  });
}

/** `loose` items have values or a place and no target: “and 5” in “a and b to 3 and 5”. */
function withLoose(named: readonly Item[], loose: readonly Item[]): readonly Item[] | null {
  const last = named.at(-1);
  if (last === undefined) return null;
  const list = named.slice(named.slice(0, -1).findLastIndex((item) => !isBare(item)) + 1);
  const earlier = shareValues(named.slice(0, -list.length));
  const own = ({ before, target, after }: Item): readonly Word[] => [...before, ...target, ...after];
  if (loose.every(({ segment }) => segment.isPlace && segment.values.length === 0)) {
    // “in staging and production”: the place is the word after the last “in”.
    const at = last.after.findLastIndex(({ text }) => /^(?:in|on)$/.test(text));
    const moved = (item: Item, { target, segment }: Item): Item => ({
      ...item,
      after: [...item.after.slice(0, at + 1), ...target],
      segment,
    });
    return at === -1
      ? [...shareValues(named), ...loose]
      : [...earlier, ...shareValues(list).flatMap((item) => [item, ...loose.map((place) => moved(item, place))])];
  }
  const [value, ...more] = last.segment.values;
  if (value === undefined && loose.length === 1)
    return shareValues([...named.slice(0, -1), { ...last, after: [...last.after, ...loose.flatMap(own)] }]);
  if (list.length === 1 && value !== undefined)
    return [
      ...earlier,
      last,
      ...loose.map((item) => ({ ...last, before: [], after: own(item), segment: item.segment })),
    ];
  const values = [value, ...loose.flatMap(({ segment }) => segment.values)];
  const isEach = more.length === 0 && values.length === list.length && loose.length === list.length - 1;
  if (value === undefined || !isEach || !last.after.includes(value)) return null;
  const unit = loose.at(-1)?.after.filter((word) => !hasValue(word) && !/^(?:to|for)$/.test(word.text)) ?? [];
  const after = (at: number) => [...last.after.map((word) => (word === value ? (values[at] ?? word) : word)), ...unit];
  return [...earlier, ...list.map((item, at) => ({ ...item, after: after(at), sharedWith: last.segment }))];
}
