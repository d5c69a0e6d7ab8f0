// Finds out how an app can be suspended, and which of its owners must be suspended before it.

import { at, type Json, mapAt, textAt } from "../../core/json/json.ts";
import { fieldManager, fullName, pathOf } from "../../core/kube/kube.ts";
import { roleForVerb } from "../../core/kube/role.ts";
import type { Person } from "../../core/person.ts";
import type { Clusters } from "../../core/ports/clusters.ts";
import { isRefusal } from "../../core/refusal.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { healsItself, isArgo, suspension, syncsByItself } from "../gitops/app.ts";
import {
  appSetIgnores,
  appSetNeverUpdates,
  appSetSuspension,
  isApplicationSet,
  parentUndoes,
  type Suspension,
  withoutAutomated,
} from "../gitops/argo-owners.ts";
import { controllerReference, ownerClaims } from "../gitops/claimed-owners.ts";
import type { Live } from "./live.ts";
import { provenOwner, readIfPossible } from "./owners.ts";

/** The clusters as the person sees them, whose dry runs have the right to patch apps. */
type Reader = Clusters;

/** For a verb that only advises a suspension. The role applies to nothing but a dry run. */
export const asSuspend = (clusters: Clusters, person: Person): Reader =>
  clusters.as({ kind: "person", person, role: roleForVerb("suspend") });

/** A dry run tells whether the CRD knows `automated.enabled`. Reading the CRD would need another right. */
export async function readSuspension(clusters: Reader, { object, ref }: Live): Promise<Suspension> {
  if (isApplicationSet(object)) return appSetSuspension(object);
  const usual = suspension(object);
  if (!isArgo(object) || !syncsByItself(object) || at(object, ...usual.field) !== undefined) return usual;
  const dryRun = await clusters.get(ref.cluster)?.preview({
    method: "PATCH",
    path: pathOf(ref),
    query: { fieldManager, fieldValidation: "Strict" },
    contentType: "application/merge-patch+json",
    body: usual.field.reduceRight<Json>((inner, key) => ({ [key]: inner }), usual.during),
    guard: "body-metadata",
  });
  const isUnknown = isRefusal(dryRun) && /unknown field .?spec\.syncPolicy\.automated\.enabled/.test(dryRun.message);
  return isUnknown ? withoutAutomated : usual;
}

/** The owner that writes the spec of an Argo CD application or an ApplicationSet. */
export type SpecOwner =
  | { readonly kind: "read"; readonly live: Live; readonly undoes: boolean }
  | { readonly kind: "unread"; readonly title: string };

export async function readSpecOwner(clusters: Reader, app: Live, given?: Suspension): Promise<SpecOwner | null> {
  const { object, ref } = app;
  if (!isArgo(object) && !isApplicationSet(object)) return null;
  const getField = async () => given ?? readSuspension(clusters, app);
  const controller = mapAt(controllerReference(object));
  if (isApplicationSet(controller)) {
    const [kind, name] = [textAt(controller, "kind"), textAt(controller, "name")];
    const cluster = clusters.get(ref.cluster);
    const set = await readIfPossible(cluster, { group: ref.kind.group, kind, namespace: ref.namespace, name });
    if (set === null) return { kind: "unread", title: `${kind} ${name}` };
    const leavesAlone = appSetNeverUpdates(set.object) || appSetIgnores(set.object, ref.name, (await getField()).field);
    return { kind: "read", live: set, undoes: !leavesAlone };
  }
  const claim = ownerClaims(object, ref).find(({ kind }) => kind === "argo");
  const parent = claim === undefined ? null : await provenOwner(clusters, claim, ref);
  if (isRefusal(parent)) return { kind: "unread", title: "Its parent app" };
  // An app that deploys itself heals nothing once it is suspended.
  if (parent === null || parent.ref.uid === ref.uid) return null;
  const undoes = healsItself(parent.object) && parentUndoes(parent.object, object, await getField());
  return { kind: "read", live: parent, undoes };
}

/** Owners can form a circle. */
const maxOwners = 10;

/** The app itself, or the topmost of the owners that would undo the suspension of the one below. */
export async function firstToSuspend(clusters: Reader, app: Live, left = maxOwners): Promise<Live> {
  const owner = left === 0 ? null : await readSpecOwner(clusters, app);
  return owner?.kind === "read" && owner.undoes ? firstToSuspend(clusters, owner.live, left - 1) : app;
}

export const suspendCommand = ({ ref }: Live, ms: number): string =>
  `suspend ${fullName(ref)} for ${formatDuration(ms)}`;
