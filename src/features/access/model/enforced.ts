// Says what the cluster's enforcement refuses to the holder of a grant, and what is recorded of their streams.

import { type RightsRule, streamingResources } from "../../../core/kube/rights.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { podStreams } from "../../../kubernetes/streams/hint.ts";
import { ruleCovers } from "../../../kubernetes/who-can.ts";

export interface Enforced {
  /** False if the bot could not read it. The lists are empty then. */
  readonly isKnown: boolean;
  /** The grant's namespaces in which changes are refused. */
  readonly writes: readonly string[];
  /** Those in which streams into pods are refused. */
  readonly streams: readonly string[];
  /** The cluster asks the bot's webhook, which admits the holders of grants. */
  readonly admitsHolders: boolean;
  /** The rules for streams were printed before there were recorded shells, or ask a webhook that is off. */
  readonly refusesRecorded?: boolean;
}

/** The webhook asks for `create`. */
export const admittedStreams = (rules: readonly RightsRule[]): readonly string[] =>
  podStreams
    .filter((subresource) =>
      rules.some((rule) =>
        ruleCovers({ ...rule, resourceNames: [] }, { verb: "create", group: "", resource: "pods", subresource }),
      ),
    )
    .map((subresource) => `pods/${subresource}`);

export const allowsChanges = (rules: readonly RightsRule[]): boolean =>
  rules.some(
    ({ verbs, resources }) =>
      verbs.some((verb) => !["get", "list", "watch"].includes(verb)) &&
      resources.some((resource) => !podStreams.some((stream) => resource.endsWith(`/${stream}`))),
  );

/** The sentences for the card. */
export function describeLimits(rules: readonly RightsRule[], enforced: Enforced): readonly string[] {
  const hasStreams = streamingResources(rules).length > 0;
  const lines: string[] = [];
  if (!enforced.isKnown && (hasStreams || allowsChanges(rules)))
    lines.push(
      "The bot can't read whether enforcement is on there. If it is, it refuses changes to workloads despite this grant, and may refuse streams.",
    );
  if (enforced.writes.length > 0 && allowsChanges(rules))
    lines.push(
      `Despite this grant, enforcement in ${formatList(enforced.writes, 4)} refuses kubectl debug and changes to workloads, pods, roles, network objects and any kinds added to it.`,
    );
  if (enforced.streams.length > 0) lines.push(...describeStreams(rules, enforced));
  if (hasStreams) lines.push("An open stream is neither recorded nor cut when the grant ends.");
  return lines;
}

function describeStreams(rules: readonly RightsRule[], { streams, admitsHolders }: Enforced): readonly string[] {
  const where = formatList(streams, 4);
  const admitted = admitsHolders ? admittedStreams(rules) : [];
  const refused = streamingResources(rules).filter((name) => name.startsWith("pods/") && !admitted.includes(name));
  const why = admitsHolders ? "the role lacks the verb create" : "the bot's webhook is not set up";
  const lines: string[] = [];
  if (refused.length > 0)
    lines.push(`Despite this grant, enforcement in ${where} refuses ${refused.join(", ")}: ${why}.`);
  if (admitted.length > 0)
    lines.push(
      `Enforcement in ${where} admits ${admitted.join(", ")} while the bot runs. The audit log gets the start of each stream.`,
    );
  return lines;
}
