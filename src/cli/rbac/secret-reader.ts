// The part of an RBAC manifest that is for `clusters[].secretReader`.

import type { ClusterConfig } from "../../core/config/config.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { secretReaderUser, secretReaderVerbs } from "../../core/kube/secret-reader.ts";
import { botSubject, impersonateRules, writeRules } from "../../kubernetes/rbac.ts";
import { bindings, clusterRole, clusterRoleBinding, type Rule } from "../../kubernetes/rbac-objects.ts";
import { UsageError } from "../args.ts";
import { accountNamespace } from "../bot-namespace.ts";
import type { Rights } from "./options.ts";

export const secretReaderRule: Rule = { apiGroups: [""], resources: ["secrets"], verbs: ["get", "list"] };

function secretReaderObjects(
  namespaces: readonly string[],
  { bot, constrained, installation }: Rights,
): readonly JsonObject[] {
  const name = secretReaderUser(installation);
  const impersonator = `${name}:impersonate`;
  return [
    clusterRole(name, [secretReaderRule]),
    ...bindings(name, name, { namespaces, subject: botSubject({ kind: "User", name }) }),
    clusterRole(impersonator, impersonateRules({ users: [name], groups: [], constrained })),
    clusterRoleBinding(impersonator, impersonator, botSubject(bot)),
  ];
}

/** Throws for the bot's namespace, which the configuration does not know. */
export function secretReaderManifests({ name, secretReader }: ClusterConfig, rights: Rights): readonly JsonObject[] {
  if (secretReader === undefined) return [];
  const own = accountNamespace(rights.bot);
  if (own !== null && secretReader.namespaces.includes(own))
    throw new UsageError(`${own} is the bot's namespace. Take it out of secretReader.namespaces of cluster ${name}.`);
  return secretReaderObjects(secretReader.namespaces, rights);
}

export const nameHelmVerbsHint =
  'Name the verbs in a rule, as in verbs: ["helm *"]. Unlike --kinds secrets, that gives no other verb a right on Secrets.';

/** The Helm changes that the policy allows, but whose approval gives no right to store a revision. */
export function helmVerbsWithoutSecrets(rights: Rights): readonly string[] {
  return rights.verbs
    .filter(({ name }) => secretReaderVerbs.get(name) === "plan")
    .filter(
      ({ access }) => !writeRules(access, rights).namespaces.some(({ resources }) => resources.includes("secrets")),
    )
    .map(({ name }) => name);
}

export function secretReaderLines({ secretReader }: ClusterConfig, rights: Rights): readonly string[] {
  if (secretReader === undefined) return [];
  const unable = helmVerbsWithoutSecrets(rights);
  return [
    `Secret reader: the bot may also act as ${secretReaderUser(rights.installation)}, which may get and list all Secrets in ${secretReader.namespaces.join(", ")}. Whoever has the bot's token can read their data.`,
    ...(unable.length === 0 ? [] : [`Helm: ${unable.join(", ")} can't store a revision. ${nameHelmVerbsHint}`]),
  ];
}
