// Whether a pod was as risky before the change: a label on an old privileged DaemonSet brings no risk of its own.
import type { Json } from "../../core/json/json.ts";
import type { RiskFact, RiskKind } from "../../core/policy/risk.ts";
import { sameJson } from "./fact.ts";
import { accountReasons, nodeSpaces, taggedImages } from "./pod-reasons.ts";
import { containersOf, type PodSpec } from "./pod-specs.ts";
import { baselineViolations, hostPaths } from "./pss-baseline.ts";
import { restrictedViolations } from "./pss-restricted.ts";

/** Of these facts, everything that makes them true. Any other fact is about the change, not about how the pod is. */
const reasons: Readonly<Partial<Record<RiskKind, (pod: PodSpec) => readonly string[]>>> = {
  "pod-privileged": baselineViolations,
  "pod-baseline": (pod) => [...baselineViolations(pod), ...restrictedViolations(pod)],
  "host-path": ({ spec }) => hostPaths(spec),
  "host-namespace": nodeSpaces,
  "service-account-power": accountReasons,
  "mutable-tag": (pod) => taggedImages(pod).map(({ of, isLatest }) => `${of} ${isLatest ? "latest" : "tag"}`),
};

/** They give the node or the cluster to whatever runs in the pod: other code there is a new risk, for the same reasons. */
const powers: ReadonlySet<RiskKind> = new Set([
  "pod-privileged",
  "host-path",
  "host-namespace",
  "service-account-power",
]);

/** New as long as one reason is new, and where there was no pod to compare with. */
export function sinceBefore(fact: RiskFact, pod: PodSpec, was: PodSpec | undefined): RiskFact {
  const of = reasons[fact.kind];
  if (was === undefined || of === undefined) return fact;
  if (powers.has(fact.kind) && !sameJson(whatRuns(pod), whatRuns(was))) return fact;
  const before = new Set(of(was));
  return of(pod).every((reason) => before.has(reason)) ? { ...fact, isKnown: true } : fact;
}

function whatRuns(pod: PodSpec): Json {
  return containersOf(pod).map(({ name, container: { image, command, args, env, envFrom, volumeMounts } }) =>
    [name, image, command, args, env, envFrom, volumeMounts].map((value) => value ?? null),
  );
}
