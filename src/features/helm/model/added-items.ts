// Leaves out the list items that somebody added to a live object by hand.

import { at, isJsonObject, type Json, listAt, textAt } from "../../../core/json/json.ts";

/** Lists that a strategic merge patch merges item by item, and whose items have a name. */
const mergedLists = ["containers", "initContainers", "env", "volumes", "volumeMounts", "imagePullSecrets"];

/**
 * Drops from `live` the items that somebody added to such a list by hand. A patch from `old` to `next` leaves them,
 * unless it removes the whole list.
 */
export function withoutAddedItems(live: Json, old: Json | undefined, next: Json | undefined, field = ""): Json {
  if (isJsonObject(live))
    return Object.fromEntries(
      Object.entries(live).map(([key, value]) => [key, withoutAddedItems(value, at(old, key), at(next, key), key)]),
    );
  if (!Array.isArray(live) || !mergedLists.includes(field) || listAt(next).length === 0) return live;
  return listAt(live).flatMap((item) => {
    const [oldItem, nextItem] = [old, next].map((list) =>
      listAt(list).find((other) => textAt(other, "name") === textAt(item, "name")),
    );
    return oldItem === undefined && nextItem === undefined ? [] : [withoutAddedItems(item, oldItem, nextItem)];
  });
}
