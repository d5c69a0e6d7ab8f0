// Reads an installed admission policy of `countersign rbac --enforce`: what it refuses, where, and to whom. Pure.
// Its name proves nothing, so its decision is compared with the one that this version prints.

import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { Installation } from "../../../core/kube/installation.ts";
import { notExemptExpression } from "../../../kubernetes/enforcement.ts";
import { withoutBotAccount } from "../../../kubernetes/grants/removers.ts";
import { orIsRecordedShell } from "../../../kubernetes/streams/rules.ts";

export interface InstalledPolicy {
  /** Where it refuses, and where it only warns or audits. */
  readonly denying: readonly string[];
  readonly warning: readonly string[];
  readonly rules: readonly Json[];
  /** Users and groups. */
  readonly exempt: readonly string[];
  /** Those of them that `--exempt` named. */
  readonly addedExempt: readonly string[];
  /** Its webhook lets holders of grants pass. */
  readonly asksWebhook: boolean;
}

export const isPolicy = ({ kind }: JsonObject): boolean => kind === "ValidatingAdmissionPolicy";

/** `printed` are the forms that the policy can have, without accounts. Returns null if it is not installed. */
export function readPolicy(
  objects: readonly JsonObject[],
  printed: readonly JsonObject[],
  installation: Installation,
): InstalledPolicy | "edited" | null {
  const name = textAt(printed, 0, "metadata", "name");
  const policy = objects.find((object) => isPolicy(object) && textAt(object, "metadata", "name") === name);
  const bindings = objects.filter((object) => textAt(object, "spec", "policyName") === name);
  if (policy === undefined || bindings.length === 0) return null;
  // A policy from before recorded shells refuses the same to everybody but the bot.
  const decisionOf = (one: JsonObject): string => formatDecision(one).replace(orIsRecordedShell(installation), "");
  const form = printed.find((candidate) => decisionOf(candidate) === decisionOf(policy));
  if (form === undefined || !isUnfiltered(policy) || !bindings.every(selectsByName)) return "edited";
  const usual = listAt(form, "spec", "matchConditions").map((condition) => textAt(condition, "expression"));
  const conditions = listAt(policy, "spec", "matchConditions").map((condition) => textAt(condition, "expression"));
  const isUsual = (condition: string): boolean => usual.map(withoutBotAccount).includes(withoutBotAccount(condition));
  if (!conditions.every((condition) => isUsual(condition) || parseExempt(condition) !== null)) return "edited";
  const isDenying = (binding: JsonObject): boolean => listAt(binding, "spec", "validationActions").includes("Deny");
  const denying = [...new Set(bindings.filter(isDenying).flatMap(boundNamespaces))];
  const [exempt = [], controllers = []] = [conditions, usual].map((all) =>
    all.flatMap((condition) => parseExempt(condition) ?? []),
  );
  return {
    denying,
    warning: [...new Set(bindings.flatMap(boundNamespaces))].filter((namespace) => !denying.includes(namespace)),
    rules: listAt(policy, "spec", "matchConstraints", "resourceRules"),
    exempt,
    addedExempt: exempt.filter((name) => !controllers.includes(name)),
    asksWebhook: at(policy, "spec", "paramKind") !== undefined,
  };
}

/** Leaves out the messages, and the accounts of runbooks: these pass only with a request, which only the bot adds. */
function formatDecision(policy: JsonObject): string {
  const checks = listAt(policy, "spec", "validations").map((validation) => textAt(validation, "expression"));
  const variables = listAt(policy, "spec", "variables")
    .filter((variable) => checks.some((check) => check.includes(`variables.${textAt(variable, "name")}`)))
    .map((variable) => `${textAt(variable, "name")}: ${textAt(variable, "expression")}`);
  return [textAt(policy, "spec", "failurePolicy"), ...checks, ...variables]
    .join("\n")
    .replaceAll(/ \|\| request\.userInfo\.username in \[[^\]]*\]/g, "");
}

function parseExempt(condition: string): readonly string[] | null {
  const [, list = ""] = /^!\[(.*)\]\.exists\(/.exec(condition) ?? [];
  const names = [...list.matchAll(/"((?:[^"\\]|\\.)*)"/g)].map(([, name = ""]) => name.replaceAll(/\\(.)/g, "$1"));
  return notExemptExpression(names) === condition ? names : null;
}

/** The API server fills in empty selectors. */
const hasOnly = (match: JsonObject, key: string): boolean =>
  Object.entries(match).every(
    ([name, value]) => name === key || name === "matchPolicy" || /^(\{\}|\[\])$/.test(JSON.stringify(value)),
  );

const isUnfiltered = (policy: JsonObject): boolean =>
  hasOnly(mapAt(policy, "spec", "matchConstraints"), "resourceRules");

function selectsByName(binding: JsonObject): boolean {
  const match = mapAt(binding, "spec", "matchResources");
  const [only, ...others] = listAt(match, "namespaceSelector", "matchExpressions");
  return (
    hasOnly(match, "namespaceSelector") &&
    hasOnly(mapAt(match, "namespaceSelector"), "matchExpressions") &&
    others.length === 0 &&
    textAt(only, "key") === "kubernetes.io/metadata.name" &&
    textAt(only, "operator") === "In" &&
    textAt(binding, "spec", "paramRef", "parameterNotFoundAction") !== "Allow"
  );
}

const boundNamespaces = (binding: JsonObject): readonly string[] =>
  listAt(binding, "spec", "matchResources", "namespaceSelector", "matchExpressions", 0, "values").map(String);
