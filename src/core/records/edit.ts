// Defines an edit: what a verb wants a field to be. The object's owner decides how the field gets there.

import type { Json } from "../json/json.ts";
import type { KubeObject, ObjectRef } from "../kube/kube.ts";

/** A key of a map, or the item of a list that has this `name`, or an index. */
export type FieldStep = string | { readonly name: string } | number;

export type FieldPath = readonly FieldStep[];

export const replicasPath: FieldPath = ["spec", "replicas"];
export const podSpecPath: FieldPath = ["spec", "template", "spec"];

/** Sets, adds or removes one field. A path that ends in `{ name }` stands for the whole item, with its name. */
export interface Edit {
  readonly path: FieldPath;
  /** The present value. undefined: the edit adds the field. */
  readonly before: Json | undefined;
  /** undefined: the edit removes the field. */
  readonly after: Json | undefined;
}

/** All edits that a verb wants for one object, including fields that already have their value. They may hold secrets. */
export interface Edits {
  readonly object: ObjectRef;
  readonly fields: readonly Edit[];
  /** A `before` is the owner's, and the cluster has another value. */
  readonly differsInCluster?: true;
}

/** An object as its owner renders it, without the server's defaults. */
export interface Declared {
  readonly object: KubeObject;
  /** The owner has changes that it has not deployed yet. */
  readonly isAhead: boolean;
}

export const invertEdits = (edits: readonly Edit[]): readonly Edit[] =>
  edits.map(({ path, before, after }) => ({ path, before: after, after: before }));

export const startsWith = (path: FieldPath, prefix: FieldPath): boolean =>
  prefix.every((step, index) => JSON.stringify(step) === JSON.stringify(path[index]));

/** The name of the innermost named item, such as a container or a variable. */
export const itemName = (path: FieldPath): string => path.findLast((step) => typeof step === "object")?.name ?? "";
