// Types, parsing and formatting of the freezes that people set from chat.
// They are stored as one setting. Each has a name and an end.

import { at, type Json, numberAt, textAt } from "../json/json.ts";
import type { KnownCluster, Rename } from "./known-clusters.ts";

/** The scope of a freeze. An empty list matches everything, and `*` in a name matches any text. */
export interface FreezeScope {
  readonly environments: readonly string[];
  readonly clusters: readonly string[];
  readonly namespaces: readonly string[];
  /** As kubectl prints them with `-o name`: `deployment.apps`. */
  readonly kinds: readonly string[];
  readonly verbs: readonly string[];
}

/** The scope of an upgrade window. */
export type WindowScope = Pick<FreezeScope, "environments" | "clusters" | "namespaces">;

export interface StoredFreeze {
  /** `fz-4k7m`, or the word that was given for it. */
  readonly name: string;
  readonly scope: FreezeScope;
  /** Set for an upgrade window. An older release ignores this and freezes the window's scope too, which is safe. */
  readonly window?: { readonly scope: WindowScope; readonly channelId: string };
  /** In ms. `from` is inclusive and `until` is exclusive. */
  readonly from: number;
  readonly until: number;
  readonly reason: string;
  readonly by: { readonly userId: string; readonly name: string };
}

/** The stored freezes and the time at which they were read. Their age decides whether they are still trusted. */
export interface FreezesSnapshot {
  readonly freezes: readonly StoredFreeze[];
  readonly asOf: number;
  /** The identities of the clusters that the freezes name. Absent if there is no freeze. */
  readonly clusters?: readonly KnownCluster[];
}

/** A view that is older than this denies changes. */
export const freezesMaxAgeMs = 10_000;

/** Parses the stored setting. Returns null, meaning unreadable, for anything but a valid list of freezes. */
export function readStoredFreezes(value: Json | null): readonly StoredFreeze[] | null {
  if (value === null) return [];
  if (!Array.isArray(value)) return null;
  const read = (value as readonly Json[]).map(readOne);
  return read.every((one) => one !== null) ? read : null;
}

function readOne(value: Json): StoredFreeze | null {
  const scope = {
    environments: scopeNamesAt(value, "environments"),
    clusters: scopeNamesAt(value, "clusters"),
    namespaces: scopeNamesAt(value, "namespaces"),
    kinds: scopeNamesAt(value, "kinds"),
    verbs: scopeNamesAt(value, "verbs"),
  };
  const [from, until] = [numberAt(value, Number.NaN, "from"), numberAt(value, Number.NaN, "until")];
  const name = textAt(value, "name");
  const isWhole = name !== "" && Number.isFinite(from) && Number.isFinite(until);
  if (!isWhole || !hasNoNull(scope)) return null;
  const by = { userId: textAt(value, "by", "userId"), name: textAt(value, "by", "name") };
  const freeze = { name, scope, from, until, reason: textAt(value, "reason"), by };
  const window = at(value, "window");
  if (window === undefined) return freeze;
  const [environments, clusters, namespaces] = [
    scopeNamesAt(window, "environments"),
    scopeNamesAt(window, "clusters"),
    scopeNamesAt(window, "namespaces"),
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

export const formatWindowScope = (place: WindowScope): string => formatFreezeScope({ ...place, kinds: [], verbs: [] });

export function formatFrozenScope({ scope, window }: StoredFreeze): string {
  return `${formatFreezeScope(scope)}${window === undefined ? "" : ` but ${formatWindowScope(window.scope)}`}`;
}

/** An object that is in no namespace is outside a window on a namespace. */
export function isInWindow(
  place: WindowScope,
  of: { readonly environment: string; readonly cluster: string; readonly namespace: string | null },
): boolean {
  const has = (names: readonly string[], name: string | null): boolean =>
    names.length === 0 || names.includes(name ?? "");
  return (
    has(place.environments, of.environment) && has(place.clusters, of.cluster) && has(place.namespaces, of.namespace)
  );
}

function hasNoNull(scope: Readonly<Record<keyof FreezeScope, readonly string[] | null>>): scope is FreezeScope {
  return Object.values(scope).every((words) => words !== null);
}

/** Returns null if the list is missing or malformed, because a half-read freeze would freeze something else. */
function scopeNamesAt(value: Json, part: keyof FreezeScope): readonly string[] | null {
  const list = at(value, "scope", part);
  if (!Array.isArray(list)) return null;
  const words = (list as readonly Json[]).filter((one): one is string => typeof one === "string" && one !== "");
  return words.length === list.length ? words : null;
}

/** Formats a freeze's scope for people, such as "production/payments: only apply, set image". */
export function formatFreezeScope(scope: FreezeScope): string {
  const wide = [...scope.environments, ...scope.clusters.map((cluster) => `cluster ${cluster}`)];
  const where = wide.length === 0 ? ["everything"] : wide;
  const places = scope.namespaces.length === 0 ? where : placesOf(where, scope.namespaces);
  const only = [
    ...(scope.kinds.length === 0 ? [] : [scope.kinds.join(", ")]),
    ...(scope.verbs.length === 0 ? [] : [`only ${scope.verbs.join(", ")}`]),
  ];
  return [places.join(", "), ...only].join(": ");
}

function placesOf(where: readonly string[], namespaces: readonly string[]): readonly string[] {
  return where.flatMap((one) => namespaces.map((namespace) => `${one}/${namespace}`));
}
