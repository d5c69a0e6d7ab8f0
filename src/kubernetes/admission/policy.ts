// Generates the admission policy that limits the bot's own account and its approved groups, where RBAC can't.
// `rbac --enforce` is the reverse: its policy limits everybody else.

import type { JsonObject } from "../../core/json/json.ts";
import { approvedGroupPrefix } from "../../core/kube/approved-group.ts";
import { admissionPolicyName, botObjectName, type Installation } from "../../core/kube/installation.ts";
import { admissionApiVersion as apiVersion } from "../enforcement.ts";
import { botUserName } from "../grants/removers.ts";
import type { BotAccount } from "../rbac.ts";
import { podResources, privilegeVariables } from "./privileges.ts";
import { harmlessRequests, isInNamespaces } from "./protected-namespaces.ts";

export interface AdmissionPolicyInput {
  readonly installation?: Installation;
  readonly bot: BotAccount;
  readonly protectedNamespaces: readonly string[];
  /** Workloads may gain privileges there. */
  readonly privilegedNamespaces: readonly string[];
  /** The namespace of the grants' service accounts, or null. */
  readonly accounts: string | null;
  /** The only roles that may be bound, as `ClusterRole/view`. null: manifests may hold bindings too. */
  readonly boundRoles: readonly string[] | null;
}

const quoted = JSON.stringify;
const label = "countersign.dev/admission-policy";

/** Marks the policy, and the roles that must not outlast it. */
export function withAdmissionLabel(object: JsonObject, name: string, installation: Installation): JsonObject {
  return { ...object, metadata: { name, labels: { [label]: botObjectName(installation) } } };
}

/** The roles come first, so that Secrets are never open without the policy. */
export const removeAdmissionPolicyCommand = (installation: Installation): string =>
  `kubectl delete clusterrole,validatingadmissionpolicybinding,validatingadmissionpolicy -l ${label}=${botObjectName(installation)}`;

export function admissionPolicyObjects(input: AdmissionPolicyInput): readonly JsonObject[] {
  const name = admissionPolicyName(input.installation);
  const binding = { policyName: name, validationActions: ["Deny", "Audit"] };
  return [
    { apiVersion, kind: "ValidatingAdmissionPolicy", spec: policySpec(input) },
    { apiVersion, kind: "ValidatingAdmissionPolicyBinding", spec: binding },
  ].map((object) => withAdmissionLabel(object, name, input.installation));
}

function policySpec(input: AdmissionPolicyInput): JsonObject {
  const isBot = `request.userInfo.username == ${quoted(botUserName(input.bot))}`;
  const isApproved = `request.userInfo.?groups.orValue([]).exists(g, g.startsWith(${quoted(approvedGroupPrefix(input.installation))}))`;
  const variables = {
    resource: "request.resource.resource",
    part: 'request.?subResource.orValue("")',
    place:
      'request.resource.group == "" && variables.resource == "namespaces" ? (object == null ? oldObject : object).metadata.name : request.?namespace.orValue("")',
    isWrite: 'request.operation in ["CREATE", "UPDATE"]',
    ...privilegeVariables(),
  };
  return {
    failurePolicy: "Fail",
    // Every kind, so that one which the admin adds later is closed in the protected namespaces too.
    matchConstraints: {
      resourceRules: [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*/*"] }],
    },
    matchConditions: [{ name: "bot-or-approved", expression: `${isBot} || ${isApproved}` }],
    variables: Object.entries(variables).map(([name, expression]) => ({ name, expression })),
    validations: validations(input).map((validation) => ({ ...validation, reason: "Forbidden" })),
  };
}

/** CEL: the request creates or updates one of these resources. */
const writes = (group: string, resources: readonly string[]): string =>
  `(variables.isWrite && request.resource.group == ${quoted(group)} && variables.resource in ${quoted(resources)})`;

/** The bot shows these messages also for Secrets, so none may quote one. */
function validations(input: AdmissionPolicyInput): readonly JsonObject[] {
  const { protectedNamespaces, privilegedNamespaces, boundRoles } = input;
  const writesPod = Object.entries(podResources).map(([group, resources]) => writes(group, resources));
  const gains = "A workload may not gain privileges, host mounts or host namespaces";
  const ofBindings = {
    expression: `!${writes("rbac.authorization.k8s.io", ["rolebindings", "clusterrolebindings"])} || object.roleRef.kind + "/" + object.roleRef.name in ${quoted(boundRoles)}`,
    message: "Only the roles of temporary access may be bound.",
  };
  return [
    {
      expression: [`!${isInNamespaces(protectedNamespaces)}`, ...harmlessRequests(input)].join(" || "),
      message: `In ${protectedNamespaces.join(", ")}, workloads may only be restarted, scaled, paused and resumed.`,
    },
    {
      expression: [
        `!(${writesPod.join(" || ")})`,
        'variables.part in ["scale", "eviction"]',
        ...(privilegedNamespaces.length === 0 ? [] : [`variables.place in ${quoted(privilegedNamespaces)}`]),
        "variables.gained.size() == 0",
      ].join(" || "),
      message: `${gains}.`,
      messageExpression: `${quoted(`${gains}: `)} + variables.gained.join(", ") + "."`,
    },
    {
      expression: `!${writes("", ["secrets"])} || object.?type.orValue("") != "kubernetes.io/service-account-token"`,
      message: "A Secret may not hold the token of a service account.",
    },
    {
      expression: `!${writes("", ["persistentvolumeclaims"])} || object.metadata.?ownerReferences.orValue([]).all(o, oldObject != null && o in oldObject.metadata.?ownerReferences.orValue([]))`,
      message: "A claim may not get a new owner, with which it would be deleted.",
    },
    // Otherwise the bot could give its own role to an account that this policy does not limit.
    ...(boundRoles === null ? [] : [ofBindings]),
  ];
}
