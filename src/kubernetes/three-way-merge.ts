// Applies the difference between two manifests to a live object, as kubectl, Helm and Argo CD do.
import { canonicalJson } from "../core/json/digest.ts";
import { at, isJsonObject, type Json, listAt, textAt } from "../core/json/json.ts";

/** The names of a list's items, if each has one of its own. */
export function itemNames(list: readonly Json[]): readonly string[] | null {
  const names = list.map((item) => textAt(item, "name"));
  return names.includes("") || new Set(names).size < names.length ? null : names;
}

/** Applies the changes from `old` to `next` to the live value, and keeps what the server and others have added. */
export function mergeValue(live: Json | undefined, old: Json | undefined, next: Json | undefined): Json | undefined {
  if (old !== undefined && next !== undefined && canonicalJson(old) === canonicalJson(next)) return live;
  if (old === undefined && next === undefined) return live;
  if (isJsonObject(live) && isJsonObject(next))
    return Object.fromEntries(
      [...new Set([...Object.keys(live), ...Object.keys(next)])].flatMap((key) => {
        const value = mergeValue(at(live, key), at(old, key), at(next, key));
        return value === undefined ? [] : [[key, value]];
      }),
    );
  if (!Array.isArray(live) || !Array.isArray(next)) return next;
  const [liveNames, nextNames] = [itemNames(listAt(live)), itemNames(listAt(next))];
  if (liveNames === null || nextNames === null) return next;
  const findItem = (list: Json | undefined, name: string) => listAt(list).find((item) => textAt(item, "name") === name);
  return [...new Set([...liveNames, ...nextNames])].flatMap((name) => {
    const item = mergeValue(findItem(live, name), findItem(old, name), findItem(next, name));
    return item === undefined ? [] : [item];
  });
}
