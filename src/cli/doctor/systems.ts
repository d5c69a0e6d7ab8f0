// Checks that every outside system is reachable, accepts its credential and has what the configuration names.

import { isPluginSystem } from "../../core/config/plugins.ts";
import type { Rule } from "../../core/policy/policy.ts";
import { formatAllowingConditions, namesSystemVerbs } from "../../core/policy/rule-verbs.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { matchesAnyWildcard } from "../../core/text/glob.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { systems } from "../../integrations/index.ts";
import { isDatabaseSystem } from "../../integrations/system/database.ts";
import type { ConfiguredServer } from "../../integrations/system/define.ts";
import { configuredServers, type OpenedInstance, openInstance } from "../../integrations/system/open.ts";
import type { ListedSystem } from "../../integrations/system/over-nats.ts";
import { checkClusterLabel } from "./cluster-labels.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";
import { proxyHint } from "./proxy.ts";
import { checkSource } from "./sources.ts";

export const checkSystems: Check = async ({ config, secrets }) => {
  // Databases have a check of their own, for each login.
  const configured = systems
    .filter((system) => !isDatabaseSystem(system))
    .flatMap((system) => configuredServers(system, config, secrets.named).map((server) => ({ system, server })));
  const found = await Promise.all(configured.map(({ system, server }) => checkInstance(system, server, secrets)));
  return found.flat();
};

export const checkSystemRules: Check = async ({ config }) =>
  systems
    .filter((system) => configuredServers(system, config).length > 0)
    .flatMap((system) => missingRuleFindings(system, config.policy.rules));

/** Nobody can use a system that no rule names. Suggests the missing rules, ready to copy. */
function missingRuleFindings(
  { name, title, verbs, effects, traces }: ListedSystem,
  rules: readonly Rule[],
): readonly Finding[] {
  const permittingRules = rules.filter(({ effect }) => effect.kind !== "deny");
  const isUsable = verbs.length > 0 || traces !== undefined;
  if (
    !isUsable ||
    permittingRules.some(
      ({ match }) => matchesAnyWildcard(match.system ?? [], name) && namesSystemVerbs(name, match.verbs),
    )
  )
    return [];
  const formatWhen = (actions: "read" | "change"): string => {
    const similarRule = permittingRules.find(({ match }) => match.verbKinds.includes(actions));
    return `when: { ${formatAllowingConditions(name)}, actions: ${actions}${formatGroups("groups", similarRule?.match.groups)} }`;
  };
  const readRule = `- { name: ${name}, ${formatWhen("read")}, allow: true }`;
  const approvals = `approvals: { count: 1${formatGroups("from", findApproverGroups(permittingRules))} }`;
  const changeRule = `- { name: ${name}-changes, ${formatWhen("change")}, ${approvals} }`;
  const consequence = traces === undefined ? "nobody can use it" : "people see its traces only with -n NAMESPACE";
  const isRead = traces !== undefined || verbs.some(({ kind }) => kind !== "change");
  return [
    ...(isRead
      ? [warn(`rules for ${title}`, `No rule names it, so ${consequence}.`, `Add under policy.rules: ${readRule}`)]
      : []),
    ...(effects === undefined
      ? []
      : [warn(`changes in ${title}`, "No rule allows them.", `Add under policy.rules: ${changeRule}`)]),
  ];
}

/** Returns the groups of the first rule that needs approvals from named groups. */
function findApproverGroups(rules: readonly Rule[]): readonly string[] | undefined {
  return rules
    .flatMap(({ effect }) => (effect.kind === "approvals" ? [effect.requirement.need] : []))
    .flatMap((need) => (need.kind === "votes" && !need.isDefault && need.groups.length > 0 ? [need.groups] : []))[0];
}

function formatGroups(key: string, groups: readonly string[] = []): string {
  return groups.length === 0 ? "" : `, ${key}: [${groups.join(", ")}]`;
}

/** Opens each instance separately, so that a missing token does not hide the status of the others. */
export async function checkInstance(
  system: ListedSystem,
  configured: ConfiguredServer<unknown>,
  { named = () => undefined }: CheckContext["secrets"],
): Promise<readonly Finding[]> {
  const topic = configured.called;
  try {
    const opened = openInstance(system, configured, named);
    if (opened.withheld !== undefined) {
      await opened.close?.();
      return [fail(topic, opened.withheld, "Give it a credential of its own.")];
    }
    const lack = isPluginSystem(system.name) ? "its plugin has no health function" : "it has no checkPath";
    if (!opened.isExamined) return [ok(topic, `It is configured, and not checked: ${lack}.`)];
    const refusal = await opened.examine().finally(opened.close);
    if (refusal !== null) return [fail(topic, refusal.message, formatFix(refusal, configured))];
    const problem = (await checkOnCallMapping(opened)) ?? (await checkClusterLabel(system, opened));
    const source = await checkSource(system, opened, systemClock.now());
    const found = [source, problem].flatMap((finding) => (finding === null || finding.level === "ok" ? [] : [finding]));
    if (found.length > 0) return found;
    const answers = hasCredential(configured) ? "It answers and takes the credential." : "It answers.";
    return [ok(topic, source === null ? answers : `${answers} ${source.saw}`)];
  } catch (error) {
    const fix = "Set what it names and see that its files can be read; the bot does not start without them.";
    return [fail(topic, errorMessage(error), fix)];
  }
}

/** `auth.headers` holds no secrets. */
function hasCredential({ tokenEnv, auth }: ConfiguredServer<unknown>): boolean {
  return (
    tokenEnv !== null || Object.entries(auth ?? {}).some(([key, value]) => key !== "headers" && value !== undefined)
  );
}

/** The proxy matters only if the server did not answer. */
function formatFix(
  { cause, message, hint }: Refusal,
  { url, auth, privateAddresses }: ConfiguredServer<unknown>,
): string {
  // Elasticsearch says "no handler found" about a wrong path.
  if (cause === "wrong-api" || cause === "redirect" || message.includes("no handler found"))
    return "Check url. It must have the path under which the server's API lies, if any, and no part of the API's own paths.";
  const isOfToken = cause === "no-answer-from-token-endpoint";
  const address = (isOfToken ? auth?.oauth2?.tokenUrl : undefined) ?? url;
  const isUnanswered = address.startsWith("http") && (isOfToken || cause === "no-answer");
  return (isUnanswered ? proxyHint(address, privateAddresses) : null) ?? hint;
}

/** Warns about shifts that may be misread, and people on call who are not mapped to a Slack user. */
async function checkOnCallMapping({ called, shifts }: OpenedInstance): Promise<Finding | null> {
  const now = systemClock.now();
  const found = (await shifts?.between(now, now + 1)) ?? [];
  if (isRefusal(found)) return fail(called, found.message, found.hint);
  const shiftWarnings = shifts?.warnings?.() ?? [];
  if (shiftWarnings.length > 0)
    return warn(called, shiftWarnings.join(" "), "Export it with an IANA zone, such as Europe/Berlin.");
  const unmapped = found.filter(({ userId }) => userId === null).map(({ label }) => `“${label}”`);
  if (unmapped.length === 0) return null;
  const names = [...new Set(unmapped)].join(", ");
  return warn(called, `${names} is not mapped to anybody in Slack, so is never asked.`, "Add them to its people.");
}
