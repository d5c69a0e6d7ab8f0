// Reads the stored list of freezes, and follows a renamed cluster in their scopes.

import { at, type Json, numberAt, textAt } from "../json/json.ts";
import type { FreezeScope, StoredFreeze, WindowScope } from "./freezes.ts";
import type { Rename } from "./known-clusters.ts";

/** Parses the stored setting. Returns null, meaning unreadable, for anything but a valid list of freezes. */
export function readStoredFreezes(value: Json | null): readonly StoredFreeze[] | null {
  if (value === null) return [];
  if (!Array.isArray(value)) return null;
  const freezes = (value as readonly Json[]).map(readFreeze);
  return freezes.every((entry) => entry !== null) ? freezes : null;
}

function readFreeze(value: Json): StoredFreeze | null {
  const scope = {
    environments: readScopeNames(value, "environments"),
    clusters: readScopeNames(value, "clusters"),
    namespaces: readScopeNames(value, "namespaces"),
    kinds: readScopeNames(value, "kinds"),
    verbs: readScopeNames(value, "verbs"),
  };
  const [from, until] = [numberAt(value, Number.NaN, "from"), numberAt(value, Number.NaN, "until")];
  const name = textAt(value, "name");
  const isValid = name !== "" && Number.isFinite(from) && Number.isFinite(until);
  if (!isValid || !hasNoNull(scope)) return null;
  const by = { userId: textAt(value, "by", "userId"), name: textAt(value, "by", "name") };
  const freeze = { name, scope, from, until, reason: textAt(value, "reason"), by };
  if (at(value, "workload") !== undefined) {
    const workload = { resource: textAt(value, "workload", "resource"), name: textAt(value, "workload", "name") };
    const isPlaced = scope.clusters.length === 1 && scope.namespaces.length === 1;
    return isPlaced && workload.resource !== "" && workload.name !== "" ? { ...freeze, workload } : null;
  }
  const window = at(value, "window");
  if (window === undefined) return freeze;
  const [environments, clusters, namespaces] = [
    readScopeNames(window, "environments"),
    readScopeNames(window, "clusters"),
    readScopeNames(window, "namespaces"),
  ];
  if (environments === null || clusters === null || namespaces === null) return null;
  return {
    ...freeze,
    window: { scope: { environments, clusters, namespaces }, channelId: textAt(window, "channelId") },
  };
}

export function renamedScope<S extends WindowScope>(scope: S, rename: Rename): S {
  return { ...scope, clusters: [...new Set(scope.clusters.map(rename))] };
}

function hasNoNull(scope: Readonly<Record<keyof FreezeScope, readonly string[] | null>>): scope is FreezeScope {
  return Object.values(scope).every((names) => names !== null);
}

/** Returns null if the list is missing or malformed, because a half-read freeze would freeze something else. */
function readScopeNames(value: Json, part: keyof FreezeScope): readonly string[] | null {
  const list = at(value, "scope", part);
  if (!Array.isArray(list)) return null;
  const names = (list as readonly Json[]).filter((entry): entry is string => typeof entry === "string" && entry !== "");
  return names.length === list.length ? names : null;
}
