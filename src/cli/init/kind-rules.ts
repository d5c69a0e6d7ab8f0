// Writes the rules and cases that open one more kind to apply and delete.

import { at, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { singularOf } from "../../core/kube/kube.ts";
import { createOnlyResources, undeletedResources } from "../../kubernetes/added-kinds.ts";
import type { Draft } from "./draft.ts";
import type { JobScope } from "./job-rules.ts";
import { rulesPath } from "./policies.ts";

export interface OpenedKind {
  /** As RBAC names it: `networkpolicies.networking.k8s.io`. */
  readonly resource: string;
  /** As rules name it: `networkpolicy.networking.k8s.io`. */
  readonly kind: string;
  readonly isNamespaced: boolean;
}

const builtIn = (resource: string): OpenedKind => ({
  resource,
  kind: singularOf(resource),
  isNamespaced: resource !== "namespaces",
});

/** They are decided like workloads. Every other added kind needs approval, also in staging. */
const ordinaryKinds = ["serviceaccounts", "persistentvolumeclaims", "networkpolicies.networking.k8s.io"].map(builtIn);

/** What an ordinary app has besides workloads, Services and ConfigMaps. */
export const appKinds: readonly OpenedKind[] = [...ordinaryKinds, builtIn("namespaces"), builtIn("secrets")];

/** The rule `CLUSTER-apply` must exist. `namespaces` is null for all. */
export function addKindRules(
  draft: Draft,
  scope: JobScope,
  { resource, kind, isNamespaced }: OpenedKind,
  namespaces: readonly string[] | null,
): void {
  const { config, cases } = draft;
  const { cluster } = scope;
  const general = config.find(rulesPath, `${cluster}-apply`) ?? [];
  const listed = at(config.json, ...general, "when", "kinds");
  // RBAC limits these two to their namespaces, and a new object may be anywhere.
  const isCreateOnly = createOnlyResources.includes(resource);
  const only = isNamespaced && !isCreateOnly ? namespaces : null;
  const isOrdinary = only === null && ordinaryKinds.some((ordinary) => ordinary.kind === kind);

  if (listed === undefined ? isOrdinary : [listed].flat().includes(kind)) return;
  if (isOrdinary) config.addOnce([...general, "when", "kinds"], kind);
  else addApprovalRule(draft, scope, { job: "apply", kind, only });
  addDeleteRules(draft, scope, [kind]);

  const place = `${cluster}:${isNamespaced ? (only?.[0] ?? "shop") : ""}/${kind}/checkout`;
  const given = { who: { groups: "engineers" }, verb: "apply", places: [place] };
  const rule = isOrdinary ? general : (config.find(rulesPath, kindRuleName(cluster, "apply", kind)) ?? []);
  const { count, from } = mapAt(config.json, ...rule, "approvals");
  const [outcome, expect] =
    count === undefined
      ? ["runs at once", "allow"]
      : ["needs approval", { approvals: { need: `${count} of ${from}` } }];
  cases.addNamed(["cases"], { name: `apply of ${kind} in ${cluster} ${outcome}`, given, expect });
}

const kindRuleName = (cluster: string, job: string, kind: string): string =>
  `${cluster}-${job}-${kind.replaceAll(".", "-")}`;

interface KindRule {
  readonly job: "apply" | "delete";
  readonly kind: string;
  /** Its namespaces; null for all. */
  readonly only: readonly string[] | null;
}

/** It takes its people, conditions and approvals from the job's general rule, which the admin may have changed. */
function addApprovalRule({ config }: Draft, { cluster, count }: JobScope, { job, kind, only }: KindRule): void {
  const name = kindRuleName(cluster, job, kind);
  const existing = config.find(rulesPath, name);
  if (existing !== null) {
    const path = [...existing, "when", "namespaces"];
    if (only === null) config.remove(path);
    else if (at(config.json, ...path) !== undefined) for (const namespace of only) config.addOnce(path, namespace);
    return;
  }

  const { allow: _, ...general } = mapAt(config.json, ...(config.find(rulesPath, `${cluster}-${job}`) ?? []));
  const when: JsonObject = { ...mapAt(general, "when"), verbs: job, kinds: kind, ...(only && { namespaces: only }) };
  config.add(rulesPath, { ...general, name, when, approvals: general.approvals ?? { count, from: "approvers" } });
}

/** An undo deletes what its apply has created. So each of these kinds gets a rule for `delete` where it has one for `apply`. */
export function addDeleteRules(draft: Draft, scope: JobScope, kinds: readonly string[]): void {
  const { config } = draft;
  const general = config.find(rulesPath, `${scope.cluster}-delete`);
  if (general === null) return;

  for (const kind of kinds.filter((one) => !undeletedResources.map(singularOf).includes(one))) {
    const own = config.find(rulesPath, kindRuleName(scope.cluster, "apply", kind));
    const namespaces = own && at(config.json, ...own, "when", "namespaces");
    const only = namespaces ? [namespaces].flat().map(String) : null;
    if (own !== null) addApprovalRule(draft, scope, { job: "delete", kind, only });
    if (isInGeneralRule(draft, scope, kind)) config.addOnce([...general, "when", "kinds"], kind);
  }
}

function isInGeneralRule({ config }: Draft, { cluster }: JobScope, kind: string): boolean {
  const general = config.find(rulesPath, `${cluster}-apply`);
  return general !== null && listAt(config.json, ...general, "when", "kinds").includes(kind);
}

/** The kinds that `addKindRules` may have opened in this cluster. */
export function listOpenedKinds({ config }: Draft, { cluster }: JobScope): readonly string[] {
  const ofOwnRules = listAt(config.json, ...rulesPath)
    .filter((rule) => textAt(rule, "name").startsWith(`${cluster}-apply-`))
    .map((rule) => textAt(rule, "when", "kinds"));
  return [...ordinaryKinds.map(({ kind }) => kind), ...ofOwnRules];
}
