// Says when an object of a manifest is written: by its kind, or by the hook annotation of Helm or Argo CD.

import { type JsonObject, textAt } from "../../../core/json/json.ts";
import type { Locator } from "../../../core/kube/kube.ts";
import { lateRank, rankOfKind } from "../../../core/records/write-order.ts";

export type Hook =
  | { readonly kind: "before" | "beside" | "after"; readonly weight: number }
  /** `events` are those that it names. */
  | { readonly kind: "left-out"; readonly events: string };

const annotation = (content: JsonObject, key: string): string => textAt(content, "metadata", "annotations", key);

/** Argo CD too ignores Helm's annotation on an object that has its own. */
const hookEvents = (content: JsonObject): string =>
  annotation(content, "argocd.argoproj.io/hook") || annotation(content, "helm.sh/hook");

export const isHook = (content: JsonObject): boolean => hookEvents(content) !== "";

/** Returns null for an ordinary object. */
export function readHook(content: JsonObject, step: "install" | "upgrade"): Hook | null {
  const events = hookEvents(content);
  if (events === "") return null;

  const names = events.split(",").map((name) => name.trim());
  const weight = Number(
    annotation(content, "helm.sh/hook-weight") || annotation(content, "argocd.argoproj.io/sync-wave"),
  );
  const at = (kind: "before" | "beside" | "after"): Hook => ({ kind, weight: weight || 0 });

  if (names.includes("PreSync") || names.includes(`pre-${step}`)) return at("before");
  if (names.includes("Sync")) return at("beside");
  if (names.includes("PostSync") || names.includes(`post-${step}`)) return at("after");
  return { kind: "left-out", events };
}

const hookStages = { before: lateRank, beside: lateRank + 1, after: lateRank + 2 } as const;

interface Ordered {
  readonly ref: Pick<Locator, "kind">;
  readonly hook?: Hook | null | undefined;
}

/** The hook annotation of an account or of configuration moves nothing: they come before all hooks anyway. */
export function stageOf({ ref, hook }: Ordered): "early" | "before" | "beside" | "after" {
  if (rankOfKind(ref) < lateRank) return "early";
  return hook?.kind === "before" || hook?.kind === "after" ? hook.kind : "beside";
}

/** Objects of the same rank keep the order of the file. */
export function inWriteOrder<T extends Ordered>(objects: readonly T[]): readonly T[] {
  const rank = (object: T): number => {
    const stage = stageOf(object);
    return stage === "early" ? rankOfKind(object.ref) : hookStages[stage];
  };
  const weight = ({ hook }: T): number => (hook?.kind === "before" || hook?.kind === "after" ? hook.weight : 0);
  return objects.toSorted((a, b) => rank(a) - rank(b) || weight(a) - weight(b));
}
