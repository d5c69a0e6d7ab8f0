// Takes one write back: the fields that it changed get their old values, and all others stay as they are now.

import { sameJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, listAt, textAt } from "../core/json/json.ts";
import { itemNames } from "./three-way-merge.ts";

interface States {
  readonly before: Json | undefined;
  readonly after: Json | undefined;
  readonly live: Json | undefined;
}

export function revert(states: States): Json | undefined {
  const { before, after, live } = states;
  if (sameJson(before, after)) return live;
  // This also keeps the old order of a list, on which references between variables depend.
  if (sameJson(live, after)) return before;

  if (isJsonObject(live) && isJsonObject(after) && (before === undefined || isJsonObject(before))) {
    const keys = new Set([...Object.keys(live), ...Object.keys(before ?? {})]);
    const entries = [...keys].flatMap((key) => {
      const value = revert({ before: at(before, key), after: at(after, key), live: at(live, key) });
      return value === undefined ? [] : [[key, value] as const];
    });
    return Object.fromEntries(entries);
  }
  return Array.isArray(live) && Array.isArray(after) ? revertItems(states) : before;
}

/** A list whose items have no names goes back whole. */
function revertItems({ before, after, live }: States): Json | undefined {
  const [old, written, present] = [before, after, live].map((list) => itemNames(listAt(list)));
  if (!old || !written || !present) return before;

  const named = (list: Json | undefined, name: string) => listAt(list).find((item) => textAt(item, "name") === name);
  return [...new Set([...old, ...present])].flatMap((name) => {
    const [was, is] = [named(before, name), named(after, name)];
    // An item that the write added goes whole, also if somebody has changed it since.
    if (was === undefined && is !== undefined) return [];
    const item = revert({ before: was, after: is, live: named(live, name) });
    return item === undefined ? [] : [item];
  });
}
