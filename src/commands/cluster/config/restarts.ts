// Gives the policy each user of a ConfigMap, and each restart with the risks that a typed `restart` would have.

import { formatRestartTime, restartChange } from "../../../changes/drafts/restart.ts";
import { objectPlace } from "../../../changes/object-places.ts";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { at, mapAt } from "../../../core/json/json.ts";
import { exactName, fullName, labelsOf } from "../../../core/kube/kube.ts";
import { roleForVerb } from "../../../core/kube/role.ts";
import type { AffectedWorkload } from "../../../core/policy/edited.ts";
import type { StepQuestion } from "../../../core/policy/policy.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Cluster, Clusters } from "../../../core/ports/clusters.ts";
import { ownerRisks } from "../../../core/records/git.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import type { Invocation } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import { type Live, requireCluster } from "../../../kubernetes/live/live.ts";
import { noNeighbours, readNeighbours } from "../../../kubernetes/live/neighbours.ts";
import { isRollout } from "../../../kubernetes/live/rollouts.ts";
import { mergedValues } from "../../../kubernetes/merge-patch.ts";
import { rolloutRestartRisk } from "../../rollouts/argo/restarting.ts";
import { templateFacts } from "../workloads/template-facts.ts";
import type { FoundUser } from "./users.ts";

export interface PlannedRestarts {
  /** Those of the bot and of Reloader. The changes of an owner have their risks already. */
  readonly changes: readonly PreviewedChange[];
  readonly risks: readonly RiskFact[];
  readonly affected: readonly AffectedWorkload[];
  readonly runs: readonly Invocation[];
}

export const restarts = ({ effect }: FoundUser): boolean => ["restart", "owner", "reloader"].includes(effect);

/** Nobody can judge more before approving. */
const maxRestarts = 30;

export function checkRestartCount(users: readonly FoundUser[], hint: string): Refusal | null {
  const count = users.filter(({ effect }) => effect === "restart").length;
  const message = `${count} workloads would have to restart, and one request restarts at most ${maxRestarts}.`;
  return count > maxRestarts ? refuse("over-limit", message, hint) : null;
}

export async function planRestarts(
  { clusters, cluster }: { readonly clusters: Clusters; readonly cluster: Cluster },
  users: readonly FoundUser[],
  context: CommandContext,
): Promise<PlannedRestarts | Refusal> {
  const restarted = users.filter(restarts);
  const neighbours = restarted[0] ? await readNeighbours(cluster, restarted[0].ref.namespace) : noNeighbours;
  if (isRefusal(neighbours)) return neighbours;
  const refusals = await mapConcurrently(restarted, 8, async (user) =>
    user.effect === "restart" ? checkMayRestart(clusters, user, context) : null,
  );
  const refusal = refusals.find(isRefusal);
  if (refusal !== undefined) return refusal;
  const listRisks = ({ ref, object, template }: FoundUser) =>
    templateFacts({ ref, object: { ...object, spec: { ...mapAt(object, "spec"), template } }, neighbours }).risks;
  const isOfOwner = ({ kind }: RiskFact) => ownerRisks.includes(kind);
  const unplanned = restarted.filter(({ effect }) => effect !== "owner");
  return {
    changes: unplanned.map((user) => previewRestart(user, context)),
    risks: [
      ...unplanned.filter(({ ref }) => isRollout(ref)).map(rolloutRestartRisk),
      ...restarted.flatMap(listRisks).filter((risk) => !isOfOwner(risk)),
    ],
    affected: users.flatMap((user) => {
      const risks = user.effect === "restart" ? listRisks(user).filter(isOfOwner) : [];
      const facts = { ...(restarts(user) && { restarts: true }), ...(risks.length > 0 && { risks }) };
      const holder = user.holder && !users.some(({ ref }) => ref === user.holder?.ref) ? [user.holder] : [];
      return [user, ...holder].map((live) => ({ ...toAffected(live), ...facts }));
    }),
    runs: users.filter(({ effect }) => effect === "reloader-run").map((user) => asTypedRun(user, cluster)),
  };
}

function previewRestart({ ref, object }: Live, { requestedAt }: CommandContext): PreviewedChange {
  // No restart has had a time with a fraction, so this one always differs from the present one.
  const change = restartChange({ ref, object }, new Date(requestedAt).toISOString());
  return { ...change, after: mergedValues(mapAt(change.before), mapAt(change.call.body)) };
}

/** Finds a missing right or a refusing webhook before the ConfigMap is written. */
async function checkMayRestart(clusters: Clusters, live: Live, context: CommandContext): Promise<Refusal | null> {
  const caller = { kind: "person", person: context.person, role: roleForVerb("restart") } as const;
  const cluster = requireCluster(context.requestId === undefined ? clusters : clusters.as(caller), live.ref.cluster);
  if (isRefusal(cluster)) return cluster;
  const { call } = restartChange(live, formatRestartTime(context.requestedAt));
  const previewed = await cluster.preview(call);
  if (!isRefusal(previewed)) return null;
  const why = (previewed.code === "cluster-forbids" ? await cluster.mayWrite(call) : null) ?? previewed;
  return { ...why, message: `${fullName(live.ref)} uses the changed values, and can't be restarted. ${why.message}` };
}

function toAffected({ ref, object }: Live): AffectedWorkload {
  const replicas = at(object, "spec", "replicas");
  return { object: ref, labels: labelsOf(object), ...(typeof replicas === "number" && { replicas }) };
}

function asTypedRun({ ref, object }: Live, { info }: Cluster): Invocation & Partial<StepQuestion> {
  const places = [{ ...objectPlace(ref), environment: info.environment, labels: labelsOf(object) }];
  const sideEffect = `Reloader also starts a run of ${ref.kind.kind} ${ref.name}`;
  return { verb: "run", typed: "run", args: { target: exactName(ref) }, places, sideEffect };
}
