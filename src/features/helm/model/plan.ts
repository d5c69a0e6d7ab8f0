// Plans one Helm run: the objects it touches, the rights it needs and the goals that verify it.

import { draft } from "../../../changes/drafts/change.ts";
import { rolloutGoalsAndNotes } from "../../../changes/drafts/rollout.ts";
import { placesOfChange } from "../../../changes/object-places.ts";
import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { fullName, type ObjectRef } from "../../../core/kube/kube.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import type { ReleaseContent } from "../../../core/ports/helm.ts";
import { type ReleaseChange, revisionAfter } from "../../../core/records/helm.ts";
import type { PreviewedChange } from "../../../core/records/object-change.ts";
import type { Draft, Goal, Undo } from "../../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AccessRule } from "../../../core/verbs/action.ts";
import { fieldDifferences } from "../../../kubernetes/diff.ts";
import { formatDoubt } from "../../../kubernetes/reversal.ts";
import { previewChange, previewTouchedObjects, toObjectRef } from "./objects.ts";
import { checkNotOwnedByFlux, checkNotPending } from "./obstacles.ts";
import { type FoundRelease, findRelease, type HelmPorts, type ReleaseArgs, releaseSecretRef } from "./release.ts";
import { equivalentHelmCommands } from "./same-as.ts";

/** A chart may hold any kind, so the admin lists the allowed kinds. Secrets are allowed only if they are listed. */
export const helmAccess: readonly AccessRule[] = [
  { listed: true, verbs: ["get", "list", "watch", "create", "update", "patch", "delete"] },
];

export interface ChangeableRelease extends FoundRelease {
  readonly current: ReleaseContent;
}

export async function findChangeableRelease(ports: HelmPorts, args: ReleaseArgs): Promise<ChangeableRelease | Refusal> {
  const found = await findRelease(ports, args);
  if (isRefusal(found)) return found;
  const current = checkNotPending(found) ?? (await found.helm.content(found.newest));
  if (isRefusal(current)) return current;
  return checkNotOwnedByFlux(found, current) ?? found.helm.checkProgram() ?? { ...found, current };
}

export function checkDeployed({ newest, title, words }: FoundRelease): Refusal | null {
  if (newest.status === "deployed") return null;
  const message = `Revision ${newest.revision} of ${title} is ${newest.status}, not deployed.`;
  return refuse("unsupported-strategy", message, `Roll it back first: \`/ops helm rollback ${words}\``);
}

interface ReleaseSpec extends Pick<ReleaseChange, "action" | "base" | "set" | "assignments" | "numberTypes" | "chart"> {
  readonly next: ReleaseContent;
  readonly title: string;
}

export async function planRelease(found: ChangeableRelease, spec: ReleaseSpec): Promise<Draft | Refusal> {
  const { action, next, title } = spec;
  const objects = action === "test" ? [] : await previewTouchedObjects(found, { old: found.current, next });
  if (isRefusal(objects)) return objects;
  const hooks = await releaseHooks(found, spec);
  if (isRefusal(hooks)) return hooks;
  const change = releaseChange(found, spec, { all: objects, hooks });
  const secret = await releaseSecretRef(found.cluster, { ...change, revision: revisionAfter(change) });
  if (isRefusal(secret)) return secret;
  const missingRight = await checkRights(found, { secret, objects, hooks });
  if (missingRight !== null) return missingRight;
  const rollouts = objects.flatMap(({ object, after }) =>
    after !== null && rollsOut(object) ? [rolloutGoalsAndNotes(after, object)] : [],
  );
  const storedGoal: Goal = { kind: "status", object: secret, judge: "helm-release", expected: { action } };
  return draft({
    title,
    changes: [change],
    undo: buildUndo(change),
    risks: hooks.map(hookRisk),
    goals: [storedGoal, ...rollouts.flatMap(({ goals }) => goals)],
    notes: rollouts.flatMap(({ notes }) => notes),
    alsoDecidedAs:
      action === "rollback"
        ? { verb: "rollback", args: {} }
        : { verb: "apply", args: { cluster: change.cluster, namespace: change.namespace } },
  });
}

const rollsOut = ({ kind }: ObjectRef): boolean =>
  kind.group === "apps" && ["Deployment", "StatefulSet", "DaemonSet"].includes(kind.kind);

type Hooks = ReleaseChange["hooks"];

async function releaseHooks(found: FoundRelease, { action, next }: ReleaseSpec): Promise<Hooks | Refusal> {
  const hooks: Hooks[number][] = [];
  for (const hook of next.hooks) {
    const events = hook.events.filter((event) => [action, `pre-${action}`, `post-${action}`].includes(event));
    if (events.length === 0) continue;
    const object = await toObjectRef(found, hook.object);
    if (isRefusal(object)) return object;
    hooks.push({ ...previewChange(object, null, hook.object), events });
  }
  return hooks;
}

function releaseChange(
  { cluster: { info }, newest, helm }: FoundRelease,
  { next, title: _, ...spec }: ReleaseSpec,
  { all, hooks }: { readonly all: readonly PreviewedChange[]; readonly hooks: Hooks },
): ReleaseChange {
  const { name, namespace, revision, uid } = newest;
  const { name: cluster, environment } = info;
  const changed = all.filter(({ before, after }) => fieldDifferences(before, after).length > 0);
  const places = [...all, ...hooks].flatMap((change) => placesOfChange(change, environment));
  // The revision is stored in the release's namespace, wherever its objects are.
  const secretPlace = { cluster, environment, namespace, kind: "secret", name, labels: {} };
  const withShown = <C extends PreviewedChange>(change: C): C => ({
    ...change,
    shown: { before: change.before && helm.show(change.before), after: change.after && helm.show(change.after) },
  });
  return {
    kind: "release",
    cluster,
    namespace,
    name,
    ...spec,
    from: { revision, uid },
    fingerprint: next.fingerprint,
    objects: changed.map(withShown),
    hooks: hooks.map(withShown),
    unchanged: all.filter((change) => !changed.includes(change)).map(({ object }) => object),
    places: places.some((place) => place.namespace === namespace) ? places : [...places, secretPlace],
    sameAs: equivalentHelmCommands(spec.action, [...changed, ...hooks], environment),
  };
}

/** Checks all rights in advance. Helm would find a missing one halfway, and leave a failed release. */
async function checkRights(
  { cluster }: FoundRelease,
  {
    secret,
    objects,
    hooks,
  }: { readonly secret: ObjectRef; readonly objects: readonly PreviewedChange[]; readonly hooks: Hooks },
): Promise<Refusal | null> {
  const removals = hooks.map(({ object }) => previewChange(object, {}, null));
  const storeCall = { ...previewChange(secret, null, {}).call, method: "PUT" } as const;
  const calls = [storeCall, ...[...objects, ...hooks, ...removals].map(({ call }) => call)];
  return (await mapConcurrently(calls, 8, (call) => cluster.mayWrite(call))).find(isRefusal) ?? null;
}

function hookRisk({ object, events }: Hooks[number]): RiskFact {
  const message = `Helm runs ${object.kind.kind} ${object.name} as a ${events.join(" and ")} hook, replacing any of that name.`;
  return { kind: "runs-code", level: "medium", says: message, object: fullName(object) };
}

function buildUndo({ action, name, namespace, cluster, from, objects }: ReleaseChange): Undo {
  if (action === "test") return { kind: "none", because: "a test makes no new revision." };
  const args = { release: name, revision: String(from.revision), cluster, namespace };
  return {
    kind: "command",
    invocation: { verb: "helm rollback", args },
    says: `Roll back to revision ${from.revision}${formatDoubt(objects)}`,
  };
}
