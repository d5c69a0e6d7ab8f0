// Divides all objects into the sets that some rules can tell apart, by namespace, kind, name and labels.

import { getOwn } from "../../core/get-own.ts";
import { singularOf } from "../../core/kube/kube.ts";
import type { Place, Rule } from "../../core/policy/policy.ts";
import { wildcardCovers } from "../../core/text/glob.ts";
import { isNameOrPrefix, type Verb } from "./conditions.ts";

/** `namespace`, `kind`, `name` or `label KEY`. */
type Field = string;

/** The objects whose field matches one of `only`, if there are any, and none of `except`. */
export interface Filter {
  readonly field: Field;
  readonly only: readonly string[];
  readonly except: readonly string[];
}

/** Stands for the values that no pattern matches, and for a label that is absent. */
const other = "";
const labelOf = (field: Field): string => field.slice("label ".length);

/** Empty: any kind. */
function targetKinds({ params }: Verb): readonly string[] {
  const { kinds = [], otherwise = [], withKind = [] } = params.target?.target ?? {};
  return kinds.length === 0 ? [] : [...new Set([...kinds, ...otherwise, ...withKind])].map(singularOf);
}

/** Other reads, such as `top`, are decided for a whole namespace. */
const takesObject = ({ kind, name, params }: Verb): boolean =>
  kind === "change" || name === "get" || params.target !== undefined;

/** An object of the verb that no pattern names. */
export function anyObject(verb: Verb): Omit<Place, "cluster" | "environment"> {
  const kinds = targetKinds(verb);
  const namespace = kinds.join() === "node" ? null : "*";
  return {
    namespace,
    labels: {},
    ...(takesObject(verb) ? { kind: kinds[0] ?? "*", name: "*" } : { kind: "", name: "" }),
  };
}

export function listFields(verb: Verb, rules: readonly Rule[]): readonly Field[] {
  const labels = new Set(rules.flatMap(({ match }) => [...Object.keys(match.labels), ...(match.withoutLabels ?? [])]));
  return [
    ...(anyObject(verb).namespace === null ? [] : ["namespace"]),
    ...(takesObject(verb) ? ["kind", "name", ...[...labels].sort().map((key) => `label ${key}`)] : []),
  ];
}

/** Each pattern stands for the values that match it and no narrower one. */
export function listValues(field: Field, verb: Verb, rules: readonly Rule[]): readonly string[] {
  if (field === "kind" && targetKinds(verb).length > 0) return targetKinds(verb);
  const patterns = rules.flatMap(({ match: { namespaces, kinds, names, labels, withoutLabels } }) => {
    // What restricts a Deployment also restricts a Rollout.
    const kind = kinds.length === 0 ? [] : [...kinds, "rollout.argoproj.io"];
    const own = getOwn({ namespace: namespaces, kind, name: names }, field)?.filter((pattern) => pattern !== "*");
    return own ?? [getOwn(labels, labelOf(field)) ?? other, withoutLabels?.includes(labelOf(field)) ? "*" : other];
  });
  return [...new Set([other, ...patterns.filter(isNameOrPrefix).sort()])];
}

export function withValue<T extends Pick<Place, "labels">>(object: T, field: Field, value: string): T {
  if (value === other) return object;
  if (!field.startsWith("label ")) return { ...object, [field]: value };
  return { ...object, labels: { ...object.labels, [labelOf(field)]: value } };
}

/** Returns filters that together select exactly what the chosen values stand for. */
export function toFilters(field: Field, chosen: ReadonlySet<string>, all: readonly string[]): readonly Filter[] {
  const wide = all.filter((value) => value === other || value.endsWith("*")).sort((a, b) => b.length - a.length);
  const children = Map.groupBy(all, (value) =>
    value === other
      ? undefined
      : wide.find((outer) => outer !== value && (outer === other || wildcardCovers(outer, value))),
  );
  const gaps = (value: string): readonly string[] =>
    (children.get(value) ?? []).flatMap((child) => (chosen.has(child) ? gaps(child) : [child]));
  const tops = [...children]
    .flatMap(([parent, values]) => (parent !== undefined && chosen.has(parent) ? [] : values))
    .filter((value) => chosen.has(value));
  const whole = tops.filter((value) => gaps(value).length === 0);
  return [
    ...(whole.length === 0 ? [] : [{ field, only: whole, except: [] }]),
    ...tops
      .map((value) => ({ field, only: value === other ? [] : [value], except: gaps(value) }))
      .filter(({ except }) => except.length > 0),
  ];
}
