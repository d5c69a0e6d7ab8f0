// Checks that a render has the wanted fields, and finds what else differs from the render before.
import { type Json, listAt, textAt } from "../../core/json/json.ts";
import { withoutHash } from "../../core/kube/generated-name.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { type Comparison, isNamed } from "./compare.ts";
import { type Difference, isInherent, unwantedDifferences } from "./consequences.ts";
import { hasValue, type Identity, type Target, valueIn, type WantedField } from "./fields.ts";
import { isConfigMap, renderedName } from "./pairs.ts";

export interface Failed {
  readonly kind: "failed";
  /** Completes "The edit …". */
  readonly reason: string;
  /** The place is right, but the edit does more or can't be checked. */
  readonly setsField: boolean;
  /** Other apps take their value from the same place. */
  readonly isShared?: true;
}

export const failedEdit = (reason: string): Failed => ({ kind: "failed", reason, setsField: false });
export const inexactEdit = (reason: string): Failed => ({ kind: "failed", reason, setsField: true });
export const noEffect = failedEdit("does not give the wanted value");

interface Checked {
  readonly kind: "checked";
  readonly workload: KubeObject;
  readonly comparison: Comparison;
  /** The differences that nobody asked for. The proof is exact only without any. */
  readonly extras: readonly Difference[];
}

/** `compare` may say why it can't. `due`: those of the target's fields that must have their values by now. */
export async function checkRender(
  after: readonly KubeObject[],
  compare: () => Promise<Comparison | string>,
  target: Target,
  due: readonly WantedField[],
): Promise<Checked | Failed> {
  const workload = findTarget(after, target.workload);
  if (workload === undefined) return failedEdit("removes or renames the object");
  if (!due.every((field) => hasValue(workload, field))) return noEffect;
  const comparison = await compare();
  if (typeof comparison === "string") return inexactEdit(comparison);
  const own = comparison.changed.find((pair) => isNamed(pair.before, target.workload));
  if (own === undefined) return failedEdit("changes nothing that stays the same from one render to the next");
  if (!due.every((field) => isInOrder(own, field))) return inexactEdit("may put it at the wrong place in its list");
  const extras = unwantedDifferences(comparison, target).filter((d) => !isInherent(d, comparison.changed, target));
  return { kind: "checked", workload, comparison, extras };
}

/** A generated ConfigMap has another hash in its name once its data has changed. */
function findTarget(objects: readonly KubeObject[], id: Identity): KubeObject | undefined {
  const isRehashed = (object: KubeObject) => {
    const name = renderedName(object);
    return isConfigMap(object) && withoutHash(name) === withoutHash(id.name) && isNamed(object, { ...id, name });
  };
  const hasHash = withoutHash(id.name) !== id.name;
  return objects.find((object) => isNamed(object, id)) ?? (hasHash ? objects.find(isRehashed) : undefined);
}

/**
 * A new item may land anywhere in its list. But `$(NAME)` sees only earlier variables, and an edit does not say when
 * an init container must run.
 */
function isInOrder({ before, after }: Comparison["changed"][number], { path, value }: WantedField): boolean {
  const [key, step] = path.slice(-2);
  if (typeof step !== "object" || value === undefined || valueIn(before, { path }) !== undefined) return true;
  const list = { path: path.slice(0, -1) };
  if (key === "initContainers") return listAt(valueIn(before, list)).length === 0;
  const items = listAt(valueIn(after, list));
  const own = items.findIndex((item) => textAt(item, "name") === step.name);
  const refersTo = (from: Json | undefined, to: Json) => textAt(from, "value").includes(`$(${textAt(to, "name")})`);
  return items.every((item, index) => (index < own ? !refersTo(item, value) : index === own || !refersTo(value, item)));
}
