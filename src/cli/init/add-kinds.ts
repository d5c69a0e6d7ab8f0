// `init --add kind`: opens further kinds to apply and delete, in the rules, the cases and the RBAC.

import { allowingRules } from "../../approvals/policy/may-ever.ts";
import type { Config } from "../../core/config/config.ts";
import { at } from "../../core/json/json.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { visible } from "../../core/text/visible.ts";
import { ObstacleError, UsageError } from "../args.ts";
import { splitWords } from "./answers.ts";
import { protectedNamespacesOf } from "./app-namespaces.ts";
import { addPrivilegesRule, askClusters, jobScope } from "./jobs.ts";
import { addAdmissionPolicy, addKindRights, savedRbacOptions, type WantedKinds } from "./kind-rights.ts";
import { addKindRules, type OpenedKind } from "./kind-rules.ts";
import { detectStartingPolicy, requireSignedInApprovers, rulesPath } from "./policies.ts";
import { resolveKinds } from "./resolve-kind.ts";
import type { InitContext } from "./run.ts";

/** `config` is the configuration before the change. */
export async function addKinds(run: InitContext, config: Config): Promise<void> {
  const { questions, draft } = run;
  const words = await questions.text({
    flag: "kinds",
    message: "Which kinds may people apply? Such as roles rolebindings certificates.cert-manager.io",
    check: (answer) => (splitWords(answer).length === 0 ? "Name at least one." : null),
  });
  const given = questions.take("namespaces");
  const namespaces = given === null ? null : splitWords(given);

  for (const cluster of await askClusters(run)) {
    const kinds = await resolveKinds(run, cluster, splitWords(words));
    if (namespaces !== null) assertBindable(run, cluster, namespaces);

    const obstacle = addAdmissionPolicy(run, cluster);
    if (obstacle !== null && kinds.some(({ resource }) => resource === "secrets"))
      throw new ObstacleError(`Secrets stay closed in ${cluster}, since it has no admission policy. ${obstacle}`);

    if (draft.config.find(rulesPath, `${cluster}-apply`) === null) assertOwnRulesAllow(config, cluster, kinds);
    else addRules(run, cluster, { kinds, namespaces });
    addKindRights(run, cluster, { kinds, namespaces });
  }
}

function addRules(run: InitContext, cluster: string, { kinds, namespaces }: WantedKinds): void {
  const { draft } = run;
  const scope = jobScope(draft, cluster, detectStartingPolicy(draft) ?? 1);
  addPrivilegesRule(run, scope);
  for (const kind of kinds) addKindRules(draft, scope, kind, namespaces);
  if (at(draft.config.json, "identity") !== undefined) requireSignedInApprovers(draft);
}

function assertBindable({ draft }: InitContext, cluster: string, namespaces: readonly string[]): void {
  if (namespaces.length === 0) throw new UsageError("--namespaces is empty. Example: --namespaces shop,payments");
  const covered = savedRbacOptions(draft, cluster).namespaces;
  for (const namespace of namespaces) {
    if (matchesAnyWildcard(protectedNamespacesOf(draft, cluster), namespace))
      throw new UsageError(`The namespace ${visible(namespace)} is protected, so no kind is opened there.`);
    if (!/^[a-z0-9-]+$/.test(namespace))
      throw new UsageError(`“${visible(namespace)}” can't be the name of a namespace. Example: --namespaces shop`);
    if (covered?.includes(namespace) === false)
      throw new UsageError(
        `The bot's RBAC does not cover ${namespace}. First run: countersign rbac --cluster ${cluster} --write --namespaces ${[...covered, namespace].join()}`,
      );
  }
}

/** A rule for all kinds that asks for no approval was not written with this kind in mind. */
function assertOwnRulesAllow({ policy, clusters }: Config, name: string, kinds: readonly OpenedKind[]): void {
  const environment = clusters.find((cluster) => cluster.name === name)?.environment ?? "";
  const rules = allowingRules(policy, { name: "apply", kind: "change" }, { name, environment });
  if (rules.length === 0)
    throw new UsageError(`Nobody may apply in ${name} yet. First run: countersign init --add jobs --clusters ${name}`);

  const general = rules.filter(({ match }) => match.kinds.length === 0);
  if (general.length > 0 && general.every(({ effect }) => effect.kind === "approvals")) return;
  const unnamed = kinds.filter(({ kind }) => !rules.some(({ match }) => matchesAnyWildcard(match.kinds, kind)));
  if (unnamed.length === 0) return;

  const when = { clusters: name, groups: "engineers", verbs: "apply", kinds: unnamed.map(({ kind }) => kind) };
  const rule = { name: `${name}-more-kinds`, when, approvals: { count: 1, from: "approvers" } };
  throw new UsageError(
    `The rules for apply in ${name} are your own, so init adds none. Add a rule like this, with your own groups, and run the command again:\n  - ${JSON.stringify(rule)}`,
  );
}
