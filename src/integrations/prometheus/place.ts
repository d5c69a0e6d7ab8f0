// Describes the scope of a Prometheus query: a namespace, or a workload by the names of its pods.
import type { Target } from "../../core/verbs/params.ts";
import { podNamePattern } from "../../kubernetes/pod-names.ts";
import { quote } from "./text.ts";

export interface Place {
  readonly namespace: string;
  readonly workload: string | null;
  /** A pattern of whole names; null: all pods. */
  readonly pods: string | null;
  /** All namespaces but this one. */
  readonly isInverted?: boolean;
}

/** Returns null for a target that is not in a namespace. */
export function toPlace(target: Target): Place | null {
  if (target.kind === "namespace") return { namespace: target.namespace, workload: null, pods: null };
  if (target.kind !== "object" || target.object.namespace === null) return null;
  const { object } = target;
  return { namespace: target.object.namespace, workload: object.name, pods: podNamePattern(object) };
}

export const placeText = ({ namespace, workload }: Place): string =>
  workload === null ? namespace : `${namespace}/${workload}`;

/** Builds the selector for its pods' metrics, with further matchers, in braces. */
export function selector({ namespace, pods, isInverted }: Place, ...more: readonly string[]): string {
  const placeMatchers = [
    `namespace${isInverted ? "!=" : "="}${quote(namespace)}`,
    ...(pods === null ? [] : [`pod=~${quote(pods)}`]),
  ];
  return `{${[...placeMatchers, ...more].join(",")}}`;
}
