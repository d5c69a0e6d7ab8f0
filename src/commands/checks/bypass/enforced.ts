// Says which rights the cluster's enforcement makes useless, in which namespaces, and which it leaves. Pure.

import { type Json, type JsonObject, listAt } from "../../../core/json/json.ts";
import type { Installation } from "../../../core/kube/installation.ts";
import { formatList } from "../../../core/text/format-list.ts";
import type { Verdict } from "../../../core/verbs/check.ts";
import { type Enforcement, enforcementObjects } from "../../../kubernetes/enforcement.ts";
import { streamEnforcementObjects } from "../../../kubernetes/streams/rules.ts";
import { type InstalledPolicy, isPolicy, readPolicy } from "./installed-policy.ts";
import type { Right } from "./rights.ts";
import { parseServiceAccount, type Subject } from "./subjects.ts";

export interface InstalledEnforcement {
  /** The namespaces in which it refuses something. */
  readonly namespaces: readonly string[];
  /** For null: in any of its namespaces. Equal ids refuse the same. */
  refusalsFor(
    subject: Subject,
    namespace: string | null,
    holder: { readonly isGranted: boolean },
  ): { readonly id: string; readonly refuses: (right: Right) => boolean };
  isExempt(subject: Subject, namespace: string | null): boolean;
  describe(namespace: string | null): readonly Verdict[];
}

/** `objects` are the cluster's ValidatingAdmissionPolicies and their bindings. */
export function readEnforcement(
  objects: readonly JsonObject[],
  { installation }: { readonly installation: Installation },
): InstalledEnforcement {
  const blank = {
    installation,
    cluster: "",
    command: "",
    namespaces: [],
    listed: [],
    exempt: [],
    accounts: [],
    onlyWarns: false,
  };
  const read = (print: (input: Enforcement) => readonly JsonObject[]) =>
    readPolicy(
      objects,
      [null, { url: "", caBundle: null }].flatMap((webhook) => print({ ...blank, webhook })).filter(isPolicy),
      installation,
    );
  const found = [read(enforcementObjects), read(streamEnforcementObjects)];
  const [writes = null, streams = null] = found.map((policy) => (policy === "edited" ? null : policy));
  const policies = [writes, streams].filter((policy) => policy !== null);
  const denyingIn = (namespace: string | null) =>
    policies.filter(({ denying }) => within(denying, namespace).length > 0);
  return {
    namespaces: [...new Set(policies.flatMap(({ denying }) => denying))],
    refusalsFor(subject, namespace, { isGranted }) {
      const applying = denyingIn(namespace).filter(
        (policy) => !exempts(policy, subject) && !(isGranted && policy.asksWebhook),
      );
      return {
        id: applying.map((policy) => policies.indexOf(policy)).join(),
        refuses: (right) =>
          right.isNamespaced && applying.some(({ rules }) => rules.some((rule) => matchesRule(rule, right))),
      };
    },
    isExempt: (subject, namespace) => denyingIn(namespace).some((policy) => exempts(policy, subject)),
    describe(namespace) {
      const exempt = [...new Set(denyingIn(namespace).flatMap((policy) => policy.addedExempt))];
      const notes = [
        describeWrites(writes, namespace),
        describeStreams(streams, namespace),
        ...(exempt.length === 0
          ? []
          : [
              `Exempt from enforcement: ${formatList(exempt, 6)}. Members of an exempt group pass whatever binding gives them the right.`,
            ]),
      ];
      return found.includes("edited") ? [{ unchecked: editedReason }] : notes.map((note) => ({ note }));
    },
  };
}

const editedReason =
  "An admission policy of the bot is not what countersign rbac --enforce prints, so it is not counted. Print and apply it again.";

const within = (namespaces: readonly string[] = [], checked: string | null = null): readonly string[] =>
  namespaces.filter((namespace) => checked === null || namespace === checked);

function formatWarning(policy: InstalledPolicy | null, namespace: string | null): string {
  const warning = within(policy?.warning, namespace);
  return warning.length === 0 ? "" : ` It only warns in ${formatList(warning, 4)}.`;
}

function describeWrites(policy: InstalledPolicy | null, namespace: string | null): string {
  const denying = within(policy?.denying, namespace);
  const state =
    denying.length === 0
      ? "Enforcement refuses no changes here; countersign rbac --enforce turns it on."
      : `Enforcement refuses changes of workloads, roles, network objects and its --kinds in ${formatList(denying, 4)}. It does not stop reads of Secrets, tokens, impersonation or changes outside namespaces.`;
  return `${state}${formatWarning(policy, namespace)}`;
}

function describeStreams(policy: InstalledPolicy | null, namespace: string | null): string {
  const denying = within(policy?.denying, namespace);
  const state =
    denying.length === 0
      ? "Enforcement does not refuse exec, attach or port-forward here; --refuse-exec adds that."
      : `Enforcement refuses exec, attach and port-forward in ${formatList(denying, 4)}${policy?.asksWebhook ? ", except to holders of a grant" : ""}. It does not stop nodes/proxy or services/proxy.`;
  return `${state}${formatWarning(policy, namespace)}`;
}

/** The policy compares each name with the user and with each of its groups. */
function exempts({ exempt }: InstalledPolicy, { name }: Subject): boolean {
  const namespace = parseServiceAccount(name)?.namespace;
  const accountGroups = namespace === undefined ? [] : [`system:serviceaccounts:${namespace}`];
  const allAccounts = name.startsWith("system:serviceaccount") ? ["system:serviceaccounts"] : [];
  return [name, "system:authenticated", ...accountGroups, ...allAccounts].some((known) => exempt.includes(known));
}

/** Unlike in RBAC, `*` covers no subresource. Source: apiserver pkg/admission/plugin/webhook/predicates/rules. */
function matchesRule(rule: Json, { operation, group, resource, subresource = "" }: Right): boolean {
  const has = (key: string, wanted: string): boolean =>
    listAt(rule, key).some((item) => item === "*" || item === wanted);
  const matchesPath = (path: Json): boolean => {
    const [main, part = ""] = String(path).split("/");
    return (main === "*" || main === resource) && (part === "*" || part === subresource);
  };
  const isForAll = listAt(rule, "resourceNames").length === 0 && listAt(rule, "apiVersions").includes("*");
  return (
    operation !== null &&
    isForAll &&
    has("operations", operation) &&
    has("apiGroups", group) &&
    listAt(rule, "resources").some(matchesPath)
  );
}
