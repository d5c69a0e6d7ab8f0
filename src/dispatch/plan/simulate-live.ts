// Builds the simulated policy question for `can-i` and `freezes`, from the live target and the person's identity.

import { readRoleRules } from "../../changes/grants/catalogue-role.ts";
import { placesOfChange } from "../../changes/object-places.ts";
import { findQuery } from "../../core/named/query.ts";
import type { Person } from "../../core/person.ts";
import type { Place, PolicyRequester, Question } from "../../core/policy/policy.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import type { SimulatedCommand } from "../../core/ports/requests.ts";
import type { AccessConfig } from "../../core/records/access.ts";
import { sqlVerb } from "../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse, withFixes } from "../../core/refusal.ts";
import type { AnyAction } from "../../core/verbs/action.ts";
import type { Target } from "../../core/verbs/params.ts";
import { readLive } from "../../kubernetes/live/live.ts";
import { policyKind, resolvePlaces } from "../../kubernetes/live/places.ts";
import type { Deps } from "../deps.ts";
import { fitsWithKind } from "../resolve/resolve.ts";
import { simulateQuestion } from "./simulate.ts";

export type LiveSimulationDeps = Pick<Deps, "clusters" | "people" | "verbs" | "inForce" | "clock" | "policy">;

export async function simulateLive(
  deps: LiveSimulationDeps,
  command: SimulatedCommand,
  person: Person,
): Promise<Question | Refusal> {
  const clusters = deps.clusters.as({ kind: "person", person, role: null });
  const places =
    command.kind === undefined
      ? await readPlaces(clusters, command.target)
      : await placesOfKind(clusters, deps.verbs.get(command.waiting ?? command.verb), {
          ...command,
          kind: command.kind,
        });
  return isRefusal(places) ? places : simulateAtPlaces(deps, command, { person, places });
}

/** The target's places, narrowed to a kind. A cluster that lacks the kind is left out. */
async function placesOfKind(
  clusters: Clusters,
  action: AnyAction | undefined,
  { target, kind: word }: { readonly target: Target; readonly kind: string },
): Promise<PlaceLookup | Refusal> {
  if (target.kind === "object")
    return withFixes(
      [{ kind: null }],
      refuse("bad-argument", "Name one object or a kind, not both.", "Leave --kind out."),
    );
  const spec = action?.params.target?.target;
  const places: Place[] = [];
  let unknown: Refusal | null = null;
  for (const place of resolvePlaces(clusters, target)) {
    const kind = await clusters.get(place.cluster)?.kindOf(word);
    if (kind === undefined) continue;
    if (isRefusal(kind)) {
      if (kind.code !== "no-such-kind") return kind;
      unknown = kind;
      continue;
    }
    if (spec !== undefined && !fitsWithKind({ kind }, spec))
      return refuse(
        "wrong-kind",
        `${action?.name} does not work on ${kind.resource}.`,
        `See \`/ops help ${action?.name}\``,
      );
    // Of the reads without a target, only `get` is decided by a kind.
    const hasNoKind = action?.kind === "read" && spec === undefined && action.params.kind === undefined;
    const namespace = kind.namespaced || kind.kind === "Namespace" ? place.namespace : null;
    places.push({ ...place, namespace, kind: hasNoKind ? "" : policyKind(kind) });
  }
  return places.length === 0 && unknown !== null ? unknown : () => places;
}

export interface SimulationTarget {
  readonly person: Person;
  /** The places that a verb would change or read. */
  readonly places: PlaceLookup;
}

export async function simulateAtPlaces(
  deps: LiveSimulationDeps,
  { verb, target, args, gains, waiting, sets, sql }: SimulatedCommand,
  { person, places }: SimulationTarget,
): Promise<Question | Refusal> {
  const { databases = [] } = deps.policy();
  if (args.database !== undefined && !databases.some(({ name }) => name === args.database))
    return refuse("bad-argument", `There is no database “${args.database}”.`, "See `/ops help db`");
  const { namedQueries, podCommands: namedCommands } = deps.inForce();
  const isNamed = (waiting ?? verb) === sqlVerb && args.query !== undefined;
  const query = isNamed ? findQuery(namedQueries, args.query ?? "", args.database) : null;
  if (isRefusal(query)) return query;
  const beneficiary = await findBeneficiary(deps, gains);
  if (isRefusal(beneficiary)) return beneficiary;
  const environmentOf = (cluster: string) => deps.clusters.get(cluster)?.info.environment ?? "";
  const clusters = deps.clusters.as({ kind: "person", person, role: null });
  const access = await withRights(clusters, deps.inForce().access, { role: args.role, target });
  return simulateQuestion(
    { verbs: deps.verbs, access, environmentOf, databases, namedCommands, namedQueries },
    {
      verb,
      args,
      beneficiary,
      risks: [],
      dryRun: false,
      who: toPolicyRequester(person),
      now: deps.clock.now(),
      places: places(deps.verbs.get(waiting ?? verb)?.intent === "delete" ? "delete" : "update"),
      ...(waiting === undefined ? {} : { waiting }),
      ...(sets === undefined ? {} : { sets }),
      ...(sql && { sql }),
    },
  );
}

async function findBeneficiary(
  { people }: LiveSimulationDeps,
  userId: string | null,
): Promise<PolicyRequester | null | Refusal> {
  if (userId === null) return null;
  const person = await people.person(userId);
  return isRefusal(person) ? person : toPolicyRequester(person);
}

type PlaceLookup = (operation: "update" | "delete") => readonly Place[];

/** Reads the object once, with the requester's own rights. Anything that they may not see counts as unknown. */
export async function readPlaces(clusters: Clusters, target: Target): Promise<PlaceLookup> {
  const places = resolvePlaces(clusters, target);
  const live = target.kind === "object" ? await readLive(clusters, target.object) : null;
  if (live === null || isRefusal(live)) return () => places;
  const { object, ref } = live;
  const environment = clusters.get(ref.cluster)?.info.environment ?? "";
  return (operation) => {
    const after = operation === "delete" ? null : object;
    return placesOfChange({ object: ref, operation, before: object, after }, environment);
  };
}

/** Reads the role's rules from the cluster if the catalogue does not list them. The role's risks follow from its rules. */
async function withRights(
  clusters: Clusters,
  access: AccessConfig,
  { role: name, target }: { readonly role: string | undefined; readonly target: Target },
): Promise<AccessConfig> {
  const role = access.roles.find((entry) => entry.name === name);
  const cluster = target.kind === "namespace" || target.kind === "cluster" ? clusters.get(target.cluster) : null;
  if (role === undefined || role.rules !== null || role.bound.kind === "membership" || cluster === null) return access;
  const rules = await readRoleRules(cluster, role, target.kind === "namespace" ? target.namespace : null);
  if (isRefusal(rules)) return access;
  return { ...access, roles: access.roles.map((entry) => (entry === role ? { ...role, rules } : entry)) };
}
