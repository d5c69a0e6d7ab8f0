// Defines a planned change of one Kubernetes object, before and after its dry run.
import type { Deployed } from "../kube/app.ts";
import type { Call, KubeObject, ObjectRef } from "../kube/kube.ts";

/** One change of one Kubernetes object. */
export interface ObjectChange {
  readonly kind: "object";
  readonly object: ObjectRef;
  readonly operation: "create" | "update" | "delete";
  readonly call: Call;
  /** Of the object itself, where what is changed is a part of it that shows none: its scale. Absent: they stand in `before`. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Fields of the status that `before` and `after` keep. The change is approved only for the values that they had. */
  readonly statusFields?: readonly string[];
  /** Of a GitOps app: the policy and freezes are asked about these too. */
  readonly deploys?: readonly Deployed[];
  /** What the call sets going without writing it. The change is approved only while that stays as it is. */
  readonly bound?: Bound;
  /** The live object, without status, managedFields and version fields; null before a creation. */
  readonly before: KubeObject | null;
}

export interface Bound {
  /** Paths in `before`, such as `spec.source`. */
  readonly fields: readonly string[];
  /** About other objects, as people read it. It must hold no secret. */
  readonly facts?: Readonly<Record<string, string>>;
}

/** An object change whose server-side dry run was made. */
export interface PreviewedChange extends ObjectChange {
  /** The dry run's result, without status, managedFields and version fields; null after a deletion. */
  readonly after: KubeObject | null;
  /** Of a workload whose pod template changes, where it is known: ready pods that run the new one already, and those that do not. */
  readonly pods?: { readonly staying: number; readonly replaced: number };
  /** Both as people may see them, where values of Secrets stand in them elsewhere than in a Secret's own fields. */
  readonly shown?: Shown;
}

export interface Shown {
  readonly before: KubeObject | null;
  readonly after: KubeObject | null;
}
