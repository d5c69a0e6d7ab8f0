// Asks the policy about each kind and name of a `get`, so that no list, category or format is a way around a rule.

import { type Kind, singularOf } from "../../../core/kube/kube.ts";
import { isMetricsGroup } from "../../../core/policy/built-in-groups.ts";
import type { Checks } from "../../../core/ports/checks.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import type { TypedArgs } from "../../../core/verbs/context.ts";
import type { Target } from "../../../core/verbs/params.ts";
import { listIn, scopeIn } from "../../../kubernetes/live/cluster-scope.ts";
import { policyKind } from "../../../kubernetes/live/places.ts";
import { type GetArgs, isWide, printsFields } from "./params.ts";
import type { Wanted } from "./wanted.ts";

export interface Reading {
  readonly cluster: Cluster;
  readonly checks: Checks;
  readonly args: GetArgs;
}

type Named = Pick<Wanted, "kind" | "namespace"> & { readonly name: string };

const objectTarget = ({ info }: Cluster, { kind, namespace, name }: Named): Target => ({
  kind: "object",
  object: { cluster: info.name, kind, namespace, name, uid: "" },
});

/** The fields of a named object are decided on that object, as for `describe`. All else is a list of its place. */
export function placeOf({ cluster, args }: Omit<Reading, "checks">, { kind, namespace, name }: Wanted): Target {
  const isOne = name !== undefined && printsFields(args) && (namespace !== null || !kind.namespaced);
  return isOne ? objectTarget(cluster, { kind, namespace, name }) : listIn(cluster, namespace, policyKind(kind));
}

/** It must be allowed as if it were typed alone, and denied under none of the kind's names. */
export function checkWanted(reading: Reading, wanted: Wanted): Refusal | null {
  const { cluster, checks, args } = reading;
  const { kind, word, name, namespace } = wanted;
  const places = [placeOf(reading, wanted)];
  const flags = typedFlags(args);
  const apart = (spelling: string): TypedArgs => ({ ...flags, kind: spelling, ...(name && { name }) });
  const joined = (spelling: string): TypedArgs => ({ ...flags, kind: name ? `${spelling}/${name}` : spelling });
  const isAlone = args.kind === (args.name === undefined ? joined(word).kind : word) && !args.name?.includes(",");
  const spellings = [word, kind.resource, kind.singular, ...kind.shortNames];
  const denials = [
    isAlone ? null : checks.denies("get", places, (args.kind.includes("/") ? joined : apart)(word)),
    ...spellings
      .flatMap((one) => [apart(one), joined(one)])
      .map((typed) => checks.denies("get", places, typed, "by-rule")),
    ...sameObjects(kind).map((other) =>
      checks.denies("get", [listIn(cluster, namespace, other)], apart(word), "by-rule"),
    ),
    // Events are about objects of any kind.
    kind.kind === "Event" ? checks.denies("events", [scopeIn(cluster, namespace)], {}, "by-rule") : null,
  ];
  const denial = denials.find((sentence) => sentence !== null);
  if (denial === undefined) return null;
  return refuse(
    "denied-by-policy",
    `You may not get ${kind.resource}${name ? ` ${name}` : ""} there. ${denial}`,
    "Details: `/ops can-i get`",
  );
}

/** The kinds whose objects this one lists too, under another API group. */
function sameObjects({ kind, group, resource }: Kind): readonly string[] {
  if (kind === "Event") return ["event", "event.events.k8s.io"];
  return isMetricsGroup(group) ? [singularOf(resource)] : [];
}

/** As `checkWanted`, for a command that was not typed, so that dispatch has not decided it. */
export function mayGet(reading: Reading, wanted: Wanted): boolean {
  const { word, name } = wanted;
  const typed = { ...typedFlags(reading.args), kind: word, ...(name && { name }) };
  const denial = reading.checks.denies("get", [placeOf(reading, wanted)], typed);
  return denial === null && checkWanted(reading, wanted) === null;
}

function typedFlags(args: GetArgs): TypedArgs {
  const flags = {
    ...args,
    name: undefined,
    output: args.output?.format,
    wide: isWide(args),
  };
  const given = Object.entries(flags).filter(([, value]) => value && typeof value !== "object");
  return Object.fromEntries(given.map(([key, value]) => [key, value === true ? "" : String(value)]));
}

/** A rule for `get` alone shows only the server's table. */
export function checkFields({ cluster, checks, args }: Reading, object: Named): Refusal | null {
  const reachesAnyField = printsFields(args) && args.output?.format !== "describe";
  const denial = checks.denies("describe", [objectTarget(cluster, object)], reachesAnyField ? { yaml: "" } : {});
  if (denial === null) return null;
  return refuse(
    "denied-by-policy",
    `This reads the fields of ${object.kind.resource}, so you must be allowed to describe each of them. ${denial}`,
    "Leave out -o, --sort-by and the columns of labels, or name fewer objects.",
  );
}
