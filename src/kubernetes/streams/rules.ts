// Generates the admission policy and webhook with which a cluster refuses exec, attach, port-forward and proxy to pods.
// They are separate from those for writes, because this policy refuses everybody while its webhook is missing.

import type { JsonObject } from "../../core/json/json.ts";
import { approvedGroup } from "../../core/kube/approved-group.ts";
import { botObjectName, type Installation } from "../../core/kube/installation.ts";
import { execEffect } from "../../core/records/pod-command.ts";
import { recordedRolePrefix } from "../../core/records/recorded-access.ts";
import {
  admissionApiVersion as apiVersion,
  type Enforcement,
  hasRequestExpression,
  notExemptExpression,
  policyBindingSpec,
  webhookEntry,
} from "../enforcement.ts";
import { type BotAccount, botSubject } from "../rbac.ts";
import { clusterRole, clusterRoleBinding } from "../rbac-objects.ts";
import { podStreams, streamHintVariables } from "./hint.ts";

/** A suffix could give the name of another installation. */
export const streamRulesName = (installation: Installation): string => `exec.${botObjectName(installation)}`;

/** The bot may read the binding, but not the policy. This tells it that the policy knows recorded shells. */
export const recordedShellsAnnotation = "countersign.dev/admits-recorded-shells";

const webhookKind = { apiVersion, kind: "ValidatingWebhookConfiguration" };
const webhookName = "streams.countersign.dev";
const rules = [
  {
    apiGroups: [""],
    apiVersions: ["*"],
    operations: ["CONNECT"],
    resources: podStreams.map((subresource) => `pods/${subresource}`),
    scope: "Namespaced",
  },
];
const quoted = JSON.stringify;
/** CEL for a webhook `w`. Without it, a namespace that somebody adds to the binding alone would be open to everybody. */
const selectsNamespace =
  'has(w.namespaceSelector.matchExpressions) && w.namespaceSelector.matchExpressions.all(e, e.operator == "In" && request.namespace in e.values)';

/** The webhook comes first, so that the binding finds it. */
export function streamEnforcementObjects(input: Enforcement): readonly JsonObject[] {
  const name = streamRulesName(input.installation);
  const metadata = { name };
  // The controllers that may write never need a stream, and their tokens would be a way around.
  const matchConditions =
    input.exempt.length === 0 ? [] : [{ name: "not-exempt", expression: notExemptExpression(input.exempt) }];
  const policy = {
    apiVersion,
    kind: "ValidatingAdmissionPolicy",
    metadata,
    spec: { ...policySpec(input), matchConditions },
  };
  const binding = {
    apiVersion,
    kind: "ValidatingAdmissionPolicyBinding",
    metadata: { ...metadata, annotations: { [recordedShellsAnnotation]: "true" } },
    spec: {
      ...policyBindingSpec(name, input),
      ...(input.webhook !== null && { paramRef: { name, parameterNotFoundAction: "Deny" } }),
    },
  };
  if (input.webhook === null) return [policy, binding];
  // The bot records that a request's command was admitted.
  const hook = { ...webhookEntry(webhookName, input.webhook, input), sideEffects: "NoneOnDryRun" };
  return [{ ...webhookKind, metadata, webhooks: [{ ...hook, rules, matchConditions }] }, policy, binding];
}

/** CEL. A policy from before recorded shells lacks only this. */
export function orIsRecordedShell(installation: Installation): string {
  const prefix = quoted(approvedGroup(recordedRolePrefix, installation));
  return ` || (has(request.userInfo.groups) && request.userInfo.groups.exists(g, g.startsWith(${prefix})))`;
}

function policySpec({ installation, accounts, command, cluster, webhook }: Enforcement): JsonObject {
  const group = quoted(approvedGroup(execEffect, installation));
  const isInGroup = `(has(request.userInfo.groups) && ${group} in request.userInfo.groups)`;
  const isAccount = accounts.length === 0 ? "" : ` || request.userInfo.username in ${quoted(accounts)}`;
  const variables = {
    hasRequest: hasRequestExpression,
    isApproved: `request.subResource == "exec" && (${isInGroup}${orIsRecordedShell(installation)}${isAccount})`,
    // Anybody may hold a grant, which only the webhook knows. The policy reads the webhook to see that it will be asked.
    mayHoldGrant:
      webhook === null
        ? "false"
        : `params != null && has(params.webhooks) && params.webhooks.exists(w, w.name == ${quoted(webhookName)} && w.failurePolicy == "Fail" && ${selectsNamespace})`,
    ...streamHintVariables(command, cluster),
  };
  return {
    failurePolicy: "Fail",
    ...(webhook !== null && { paramKind: webhookKind }),
    matchConstraints: { resourceRules: rules },
    variables: Object.entries(variables).map(([name, expression]) => ({ name, expression })),
    validations: [
      {
        expression: "variables.hasRequest ? variables.isApproved : variables.mayHoldGrant",
        reason: "Forbidden",
        message: `Commands in pods here must be approved in Slack. Type ${command} help exec`,
        messageExpression: "variables.hint",
      },
    ],
  };
}

/** Lets `doctor` read what is enforced: the bot's own two bindings, and no other. */
export function enforcementReaderObjects(
  name: string,
  { bot, installation }: { readonly bot: BotAccount; readonly installation?: Installation },
): readonly JsonObject[] {
  const rule = {
    apiGroups: ["admissionregistration.k8s.io"],
    resources: ["validatingadmissionpolicybindings"],
    resourceNames: [botObjectName(installation), streamRulesName(installation)],
    verbs: ["get"],
  };
  return [clusterRole(name, [rule]), clusterRoleBinding(name, name, botSubject(bot))];
}
