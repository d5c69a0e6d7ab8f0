// Says in CEL which requests the bot may still send to a protected namespace: those that bring no code or configuration.

import { grantLabelKey, type Installation } from "../../core/kube/installation.ts";
import { requestAnnotation } from "../../core/kube/kube.ts";

const quoted = JSON.stringify;

/** CEL: the two maps are equal, apart from these keys. */
function sameExcept(path: string, keys: readonly string[]): string {
  const [before, after] = ["oldObject", "object"].map((object) => `${object}.?${path}.orValue({})`);
  const isIn = (one?: string, other?: string): string =>
    `${one}.all(k, k in ${quoted(keys)} || (k in ${other} && dyn(${one})[k] == dyn(${other})[k]))`;
  return `${isIn(before, after)} && ${isIn(after, before)}`;
}

const same = (path: string): string => `oldObject.?${path} == object.?${path}`;

/** What `restart`, `pause` and `resume` change. */
const onlyRestartsOrPauses = [
  'request.operation == "UPDATE"',
  'variables.resource in ["deployments", "statefulsets", "daemonsets", "rollouts", "cronjobs"]',
  ...["labels", "ownerReferences", "finalizers"].map((field) => same(`metadata.?${field}`)),
  // The API server counts up the last one whenever a DaemonSet's template changes.
  sameExcept("metadata.?annotations", [
    requestAnnotation,
    "kubernetes.io/change-cause",
    "deprecated.daemonset.template.generation",
  ]),
  sameExcept("spec", ["replicas", "paused", "suspend", "restartAt", "template"]),
  same("spec.?template.?spec"),
  same("spec.?template.?metadata.?labels"),
  sameExcept("spec.?template.?metadata.?annotations", ["kubectl.kubernetes.io/restartedAt"]),
].join(" && ");

interface Grants {
  readonly installation?: Installation;
  /** The namespace of the grants' service accounts, or null. */
  readonly accounts: string | null;
}

/** Any one of these admits the request. They need `variables.resource`, `variables.part` and `variables.place`. */
export function harmlessRequests({ installation, accounts }: Grants): readonly string[] {
  const isOfGrant = `${quoted(grantLabelKey(installation))} in oldObject.metadata.?labels.orValue({})`;
  const ofTokens = `variables.place == ${quoted(accounts)} && variables.resource in ["serviceaccounts", "secrets"]`;
  return [
    'variables.part in ["scale", "eviction"]',
    onlyRestartsOrPauses,
    `request.operation == "DELETE" && variables.resource == "rolebindings" && ${isOfGrant}`,
    ...(accounts === null ? [] : [ofTokens]),
  ];
}

/** CEL: the request is in one of these namespaces, or about one. A name may end in `*`. */
export function isInNamespaces(patterns: readonly string[]): string {
  return `variables.place.matches(${quoted(`^(${patterns.map((name) => name.replaceAll("*", ".*")).join("|")})$`)})`;
}
