// Says in a few words what a change of the configuration does, for the title of its request.

import { at, isJsonObject, type Json, listAt } from "../../core/json/json.ts";
import { namedRisks } from "../../core/policy/risk.ts";
import { formatList } from "../../core/text/format-list.ts";
import { counted } from "../../core/text/plural.ts";
import { visible } from "../../core/text/visible.ts";
import type { ConfigEntry } from "./config-entries.ts";
import { changedKeys, isReworded } from "./harmless-entries.ts";

const maxEntries = 2;
const maxValues = 4;

/** "host-path no longer needs security under rule hosts". A new wording comes last, so that it hides nothing. */
export function summarizeEntries(entries: readonly ConfigEntry[]): string {
  const sorted = entries.toSorted((a, b) => Number(isReworded(a)) - Number(isReworded(b)));
  const phrases = sorted.slice(0, maxEntries).map(describeEntry);
  const more = entries.length > maxEntries ? [counted(entries.length - maxEntries, "more change")] : [];
  return visible([...phrases, ...more].join("; "));
}

/** The one value in which two versions of an entry differ. */
interface Difference {
  /** Without the positions in lists. */
  readonly keys: readonly string[];
  readonly before: Json | undefined;
  readonly after: Json | undefined;
}

function describeEntry(entry: ConfigEntry): string {
  const { name, before, after } = entry;
  if (before === undefined) return `add ${name}`;
  if (after === undefined) return `remove ${name}`;
  if (isReworded(entry)) return `reword ${name}`;

  const difference = narrow({ keys: [], before, after });
  const key = difference.keys.join(".");
  if (key === "") return `change ${name}`;
  // A runbook's steps may hold secrets, and more people read a title than the diff.
  if (entry.path === "runbooks") return `change ${key} of ${name}`;

  const isShown = [difference.before, difference.after].every((value) => ["number", "boolean"].includes(typeof value));
  if (isShown) return `${key} of ${name} goes from ${difference.before} to ${difference.after}`;
  return describeList(entry, difference) ?? `change ${key} of ${name}`;
}

/** Descends for as long as only one key or item differs. */
function narrow(difference: Difference): Difference {
  const { keys, before, after } = difference;
  if (isJsonObject(before) && isJsonObject(after)) {
    const [key, other] = changedKeys(difference);
    if (key === undefined || other !== undefined) return difference;
    return narrow({ keys: [...keys, key], before: before[key], after: after[key] });
  }

  const [old, offered] = [listAt(before), listAt(after)];
  if (old.length !== offered.length || ![...old, ...offered].every(isJsonObject)) return difference;
  const [item, other] = old
    .map((value, index) => ({ keys, before: value, after: offered[index] }))
    .filter((pair) => changedKeys(pair).length > 0);
  return item === undefined || other !== undefined ? difference : narrow(item);
}

/** The keys whose values are names. Other texts, such as addresses and commands, stay out of a title. */
const listsOfNames: ReadonlySet<string> = new Set([
  "actions",
  "clusters",
  "databases",
  "environments",
  "from",
  "groups",
  "kinds",
  "members",
  "namespaces",
  "newRisks",
  "resources",
  "risks",
  "verbs",
]);

/** A missing list often means "all", so only one that has values on both sides is described. */
function describeList(entry: ConfigEntry, { keys, before, after }: Difference): string | null {
  const key = keys.at(-1) ?? "";
  const [old, offered] = [listNames(before), listNames(after)];
  if (!listsOfNames.has(key) || old.length === 0 || offered.length === 0) return null;

  const added = offered.filter((value) => !old.includes(value));
  const removed = old.filter((value) => !offered.includes(value));
  const freed = added.length === 0 && ["risks", "newRisks"].includes(key) ? describeFreedRisks(entry, removed) : null;
  if (freed !== null) return freed;

  const format = (values: readonly string[]): string =>
    key === "members" ? counted(values.length, "member") : formatList(values, maxValues);
  const moves = [
    ...(added.length === 0 ? [] : [`gains ${format(added)}`]),
    ...(removed.length === 0 ? [] : [`loses ${format(removed)}`]),
  ];
  if (moves.length === 0) return null;
  return `${entry.name} ${moves.join(" and ")}${key === "members" ? "" : ` in ${keys.join(".")}`}`;
}

/** A list of one name may be written as that name. */
function listNames(value: Json | undefined): readonly string[] {
  const values = typeof value === "string" ? [value] : listAt(value);
  return values.every((item) => typeof item === "string") ? values : [];
}

function describeFreedRisks({ path, name, after }: ConfigEntry, risks: readonly string[]): string | null {
  const approvers = listNames(at(after, "approvals", "from"));
  // Without a rule that names it, such a risk is refused.
  const isThenRefused = namedRisks.some((kind) => risks.includes(kind));
  if (path !== "policy.rules" || approvers.length === 0 || risks.length === 0 || isThenRefused) return null;

  // A pod with one of these risks is privileged too, so the rule may still match it.
  const kept = ["risks", "newRisks"].flatMap((key) => listNames(at(after, "when", key)));
  const isOfHost = risks.includes("host-path") || risks.includes("host-namespace");
  if (isOfHost && kept.includes("pod-privileged")) return null;

  const need = risks.length === 1 ? "needs" : "need";
  return `${formatList(risks, maxValues)} no longer ${need} ${approvers.join(" or ")} under ${name}`;
}
