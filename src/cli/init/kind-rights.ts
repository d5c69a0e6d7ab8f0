// Adds kinds and the admission policy to a cluster's RBAC, and says what a thief of the bot's token gains by them.

import { textAt } from "../../core/json/json.ts";
import { admissionPolicyName } from "../../core/kube/installation.ts";
import { formatList } from "../../core/text/format-list.ts";
import {
  type AddedKind,
  createOnlyResources,
  describeThiefGain,
  formatAddedKind,
  isInOneNamespace,
  parseAddedKind,
} from "../../kubernetes/added-kinds.ts";
import { hasAdmissionPolicies } from "../../kubernetes/server-version.ts";
import type { RbacOptions } from "../rbac/options.ts";
import { readSavedRbac } from "../rbac/saved.ts";
import { appNamespaces } from "./app-namespaces.ts";
import { clusterRbacFile, clusterSurvey, hasAdminsContext } from "./cluster-setup.ts";
import { ownContextHint } from "./credential-end.ts";
import { type Draft, installationOf, type RbacAdditions } from "./draft.ts";
import type { OpenedKind } from "./kind-rules.ts";
import type { InitContext } from "./run.ts";

export const savedRbacOptions = (draft: Draft, cluster: string): Partial<RbacOptions> =>
  draft.config.isNew ? {} : readSavedRbac(clusterRbacFile(draft, cluster)).options;

export function addToRbac({ rbacAdditions }: Draft, cluster: string, additions: RbacAdditions): void {
  rbacAdditions.set(cluster, { ...rbacAdditions.get(cluster), ...additions });
}

/** Returns why the cluster gets no admission policy, or null if it has one now. */
export function addAdmissionPolicy({ questions, draft }: InitContext, cluster: string): string | null {
  const { admissionPolicy } = savedRbacOptions(draft, cluster);
  if (admissionPolicy === true) return null;
  const turnOn = `countersign rbac --cluster ${cluster} --write --admission-policy`;
  if (admissionPolicy === false) return `It was turned off. To turn it on: ${turnOn}`;

  const survey = clusterSurvey(draft, cluster);
  if (survey === undefined)
    return `init can't read the cluster's version. From Kubernetes 1.30 on, first run: ${turnOn}`;
  if (!hasAdmissionPolicies(survey.version)) return "That needs Kubernetes 1.30.";
  if (hasAdminsContext(draft, cluster)) {
    const startOver = "Then begin anew with that context: docs/start/install.md#on-this-machine.";
    return `The policy would also limit the user ${survey.user}, an admin whose context the bot has.\n${ownContextHint}\n${startOver}`;
  }

  addToRbac(draft, cluster, { admissionPolicy: true });
  questions.say(
    `The RBAC of ${cluster} gets the admission policy ${admissionPolicyName(installationOf(draft))}. The cluster then refuses the bot a workload that gains privileges or host mounts, and new code in kube-system and its own namespaces.`,
  );
  return null;
}

export interface WantedKinds {
  readonly kinds: readonly OpenedKind[];
  /** null: a kind is opened everywhere, and existing Secrets in the namespaces of apps. */
  readonly namespaces: readonly string[] | null;
}

export function addKindRights(
  { questions, draft }: InitContext,
  cluster: string,
  { kinds, namespaces }: WantedKinds,
): void {
  const covered = savedRbacOptions(draft, cluster).namespaces;
  const ofApps = appNamespaces(draft, cluster).filter((namespace) => covered?.includes(namespace) !== false);
  const added = kinds.flatMap(({ resource, isNamespaced }): readonly AddedKind[] => {
    const everywhere = isNamespaced ? "*" : "";
    const named = namespaces ?? (resource === "secrets" ? ofApps : []);
    const toKinds = (scopes: readonly string[]) => scopes.map((scope) => ({ resource, scope }));
    if (createOnlyResources.includes(resource)) return toKinds([everywhere, ...named]);
    return toKinds(isNamespaced && namespaces !== null ? namespaces : [everywhere]);
  });
  addToRbac(draft, cluster, { addedKinds: added.map(formatAddedKind) });

  const lines = [...Map.groupBy(added, (kind) => `${kind.resource} ${isInOneNamespace(kind)}`).values()].flatMap(
    (group) => group.slice(0, 1).map((kind) => formatGain(kind, group)),
  );
  questions.say(`With these kinds in ${cluster}, a thief of the bot's token can:${lines.join("")}`);
}

function formatGain(kind: AddedKind, group: readonly AddedKind[]): string {
  const where = isInOneNamespace(kind)
    ? ` in ${formatList(
        group.map(({ scope }) => scope),
        20,
      )}`
    : "";
  return `\n- ${kind.resource}${where}: ${describeThiefGain(kind)}`;
}

/** Returns null if the cluster's namespaces are unknown. */
export function existingNamespaces(draft: Draft, cluster: string): readonly string[] | null {
  const namespaces = clusterSurvey(draft, cluster)?.namespaces ?? null;
  return namespaces?.map((namespace) => textAt(namespace, "metadata", "name")) ?? null;
}

/** The namespaces in which this run opens kinds, and which the cluster does not have. */
export function missingNamespaces(draft: Draft, cluster: string): readonly string[] {
  const existing = existingNamespaces(draft, cluster);
  const added = (draft.rbacAdditions.get(cluster)?.addedKinds ?? []).flatMap((text) => parseAddedKind(text) ?? []);
  const scopes = new Set(added.filter(isInOneNamespace).map(({ scope }) => scope));
  return [...scopes].filter((namespace) => existing?.includes(namespace) === false);
}
