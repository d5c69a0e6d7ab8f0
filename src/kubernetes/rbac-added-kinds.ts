// Generates the RBAC objects for the kinds that `init` opens. Each scope has a role of its own.

import type { JsonObject } from "../core/json/json.ts";
import { approvedGroup } from "../core/kube/approved-group.ts";
import { botObjectName } from "../core/kube/installation.ts";
import {
  type AddedKind,
  addedVerbs,
  clusterRoleBindingResource,
  clusterRoleResource,
  comparedResources,
  isInOneNamespace,
  roleBindingResource,
  roleResource,
} from "./added-kinds.ts";
import { withAdmissionLabel } from "./admission/policy.ts";
import { botSubject, mergeRules, onBehalfRules, type RbacInput } from "./rbac.ts";
import { bindings, clusterRole, groupSubject, type Rule } from "./rbac-objects.ts";

export interface AddedKindsInput extends Pick<RbacInput, "bot" | "installation" | "namespaces" | "standing" | "verbs"> {
  readonly addedKinds: readonly AddedKind[];
}

/** One role, and where it is bound. */
interface Part {
  readonly name: string;
  readonly kinds: readonly AddedKind[];
  /** null: everywhere. */
  readonly namespaces: readonly string[] | null;
  /** The resources that are only read. */
  readonly compared: readonly string[];
}

/** The commands that work on added kinds, each with the RBAC verbs that it needs. Helm keeps to the `--kinds`. */
export function addedKindWriters({ verbs, addedKinds }: AddedKindsInput): ReadonlyMap<string, readonly string[]> {
  const writers = (addedKinds.length === 0 ? [] : verbs)
    .filter(({ role }) => !role.startsWith("helm-"))
    .map(({ role, access }) => [role, access.flatMap((rule) => ("listed" in rule ? rule.verbs : []))] as const);
  return new Map(writers.filter(([, wanted]) => wanted.length > 0));
}

/** The bot's roles have the same names in both modes, so that the RBAC for sign-in takes its own rights away. */
export function addedKindObjects(input: AddedKindsInput, mode: "own" | "impersonating"): readonly JsonObject[] {
  const writers = [...addedKindWriters(input)];
  if (writers.length === 0) return [];

  return splitByScope(input).flatMap((part) => {
    const all = writers.flatMap(([, wanted]) => partRules(part, wanted));
    const bot = {
      name: botObjectName(input.installation),
      subject: botSubject(input.bot),
      rules: mergeRules([...(mode === "own" ? all : onBehalfRules(all)), ...bindingLists(part)]),
    };
    const groups = (mode === "own" || input.standing ? [] : writers).map(([role, wanted]) => {
      const name = approvedGroup(role, input.installation);
      return { name, subject: groupSubject(name), rules: mergeRules(partRules(part, wanted)) };
    });
    return [bot, ...groups.filter(({ rules }) => rules.length > 0)].flatMap(({ name: holder, subject, rules }) => {
      const name = `${holder}:${part.name}`;
      const role = clusterRole(name, rules);
      return [
        part.kinds.some(isSecret) ? withAdmissionLabel(role, name, input.installation) : role,
        ...bindings(name, name, { namespaces: part.namespaces, subject }),
      ];
    });
  });
}

const isSecret = ({ resource }: AddedKind): boolean => resource === "secrets";

function splitByScope({ addedKinds, namespaces }: AddedKindsInput): readonly Part[] {
  const inScope = (scope: string): readonly AddedKind[] => addedKinds.filter((kind) => kind.scope === scope);
  const [secrets, others] = [inScope("*").filter(isSecret), inScope("*").filter((kind) => !isSecret(kind))];
  const byResource = Map.groupBy(addedKinds.filter(isInOneNamespace), ({ resource }) => resource);
  return [
    { name: "kinds", kinds: others, namespaces, compared: comparedResources.namespaced },
    { name: "cluster-kinds", kinds: inScope(""), namespaces: null, compared: comparedResources.cluster },
    ...(secrets.length === 0 ? [] : [{ name: "new-secrets", kinds: secrets, namespaces, compared: [] }]),
    ...[...byResource].map(([resource, kinds]) => ({
      name: `kinds:${resource}`,
      kinds,
      namespaces: kinds.map(({ scope }) => scope),
      compared: [],
    })),
  ];
}

function partRules({ kinds, compared }: Part, wanted: readonly string[]): readonly Rule[] {
  const written = kinds.map((kind) => toRule(kind.resource, addedVerbs(kind, wanted)));
  const has = (resource: string): boolean => kinds.some((kind) => kind.resource === resource);
  const applies = wanted.includes("create");
  return [
    ...written.filter(({ verbs }) => verbs.length > 0),
    ...(applies ? compared.map((resource) => toRule(resource, ["get"])) : []),
    // Without these, the cluster refuses every Role that has a right which the bot lacks, such as one on leases.
    ...(applies && has(roleResource) ? [toRule(roleResource, ["escalate"])] : []),
    ...(applies && has(roleBindingResource) ? [toRule(roleResource, ["bind"])] : []),
  ];
}

/** Before it changes a role, the bot looks whether that role is bound to itself. */
function bindingLists({ kinds }: Part): readonly Rule[] {
  const listed = kinds.flatMap(({ resource }) => {
    if (resource === clusterRoleResource) return [clusterRoleResource, clusterRoleBindingResource, roleBindingResource];
    return resource === roleResource ? [roleBindingResource] : [];
  });
  return listed.map((resource) => toRule(resource, ["list"]));
}

function toRule(kind: string, verbs: readonly string[]): Rule {
  const [resource = "", ...group] = kind.split(".");
  return { apiGroups: [group.join(".")], resources: [resource], verbs };
}
