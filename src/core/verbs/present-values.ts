// Defines how a verb that changes values tells its form what they are now.

import type { ObjectRef } from "../kube/kube.ts";
import type { Clusters } from "../ports/clusters.ts";
import type { Manifests } from "../ports/manifests.ts";
import type { Refusal } from "../refusal.ts";
import type { TypedArgs } from "./context.ts";

export interface PresentValues {
  /** The parameters whose fields show present values. The form has them even if they are optional flags. */
  readonly params: readonly string[];
  /** `clusters` act as the person, without a role. After a refusal the fields stay empty. */
  readonly read: (clusters: Clusters, target: ObjectRef, given: TypedArgs) => Promise<Present | Refusal>;
}

export interface Present {
  readonly values: Readonly<Record<string, PresentText | PresentEntries | PresentDocument>>;
  /** Other objects that the values come from. The policy must let the person `describe` them, like the target. */
  readonly readFrom?: readonly ObjectRef[];
  readonly choice?: PresentChoice;
  /** A sentence above the fields. */
  readonly note?: string;
}

/** One line. If it is unchanged or emptied, the command leaves the parameter out. */
export interface PresentText {
  readonly text: string;
  /** Keeps only the part of a changed text that differs, or "". */
  readonly changed?: (typed: string) => string;
}

/** Several lines, without secret values. If they are unchanged or emptied, the command leaves the parameter out. */
export interface PresentDocument {
  readonly document: string;
  /** The arguments that make only the differences. None, if the text means the same. */
  readonly changes: (typed: string, manifests: Manifests) => Promise<TypedArgs | Refusal>;
}

/** For a parameter of KEY=VALUE pairs. The form hides secret values by itself. */
interface PresentEntries {
  readonly entries: readonly PresentEntry[];
}

export interface PresentEntry {
  readonly key: string;
  /** null: the object does not hold the value as text. */
  readonly value: string | null;
  /** Where such a value is, as in "from Secret db". */
  readonly source?: string;
  /** It gets a field of its own, as long values and those with line breaks do. */
  readonly isLong?: true;
}

/** A parameter that says whose values these are, such as a container's. Another option loads the form again. */
export interface PresentChoice {
  readonly param: string;
  readonly value: string;
  readonly options: readonly string[];
}
