// Writes the request for the narrowest grant that serves a kubectl line and that the policy lets the person request.

import type { Ports } from "../../../core/ports/index.ts";
import type { Grant } from "../../../core/records/access.ts";
import { type Choice, isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatDurationArg, minuteMs } from "../../../core/time/duration.ts";
import { escapedText } from "../../../core/verbs/command-text.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { Target } from "../../../core/verbs/params.ts";
import { requireCluster } from "../../../kubernetes/live/live.ts";
import { fitsButton } from "../../../language/parse/verbatim/parse.ts";
import { checkPassesEnforcement } from "../model/check-line.ts";
import { formatGrantScope } from "../model/grant-draft.ts";
import { rightsLines } from "../model/rights.ts";
import { readRunFlag, type StreamLine, spellRunFlag } from "../model/stream-line.ts";
import { listStreamRights } from "../model/stream-rights.ts";
import { formatHolderLine } from "./holder-line.ts";
import type { LocatedLine } from "./locate.ts";
import { listServingRoles, type ServingRole } from "./narrowest.ts";

export interface Offer {
  readonly hint: string;
  /** The line to run. */
  readonly excerpt?: string;
  readonly choices: readonly Choice[];
}

type OfferPorts = Pick<Ports, "clusters" | "grants" | "policy">;

const offeredMs = 30 * minuteMs;
const offeredLength = ({ role }: ServingRole): string => formatDurationArg(Math.min(offeredMs, role.maxForMs));

export async function fillInGrant(
  ports: OfferPorts,
  located: LocatedLine,
  context: CommandContext,
): Promise<Offer | Refusal> {
  const { cluster, namespace, line } = located;
  const enforced = await ports.grants.enforcement(cluster, namespace);
  const serving = checkPassesEnforcement(line, namespace, enforced) ?? (await findServing(ports, located, context));
  if (isRefusal(serving)) return serving;
  const active = await ports.grants.list({
    states: ["active"],
    beneficiaryUserId: context.person.account.userId,
    limit: 200,
  });
  const held = active.find((grant) => serving.some((candidate) => isGrantOf(grant, candidate, cluster)));
  if (held !== undefined) return offerHeld(held, { ...line, namespace });
  for (const candidate of serving)
    if (await mayRequest(ports, { ...candidate, cluster }, context)) return offerRequest(candidate, located, context);
  const names = [...new Set(serving.map(({ role }) => role.name))];
  return refuse(
    "denied-by-policy",
    `The policy does not let you request ${names.join(" or ")} there now.`,
    `Details: \`/ops can-i grant ${cluster}:${namespace}/ --role ${names[0]}\``,
  );
}

const isGrantOf = (grant: Grant, { role, credential, namespace }: ServingRole, cluster: string): boolean =>
  grant.role === role.name && grant.credential === credential && grant.where === formatGrantScope(cluster, namespace);

async function findServing({ clusters, grants }: OfferPorts, located: LocatedLine, { person }: CommandContext) {
  const cluster = requireCluster(clusters, located.cluster);
  if (isRefusal(cluster)) return cluster;
  const rights = await listStreamRights(cluster, located.line, located.namespace);
  if (isRefusal(rights)) return rights;
  const user = grants.catalogue.clusterUsers?.[person.account.userId];
  const names = grants.clusterNamesOf(person, located.cluster) ?? (user === undefined ? null : { user, groups: [] });
  const serving = await listServingRoles(cluster, grants.catalogue.roles, { rights, names });
  if (isRefusal(serving) || serving.length > 0) return serving;
  const needed = rightsLines([rights.stream, ...rights.others].map(({ name: _, ...access }) => access));
  return {
    ...refuse(
      "no-such-role",
      `No configured role has the rights for this line: ${needed.join("; ")}.`,
      "The bot's admin can add one with allowStreams under access.roles.",
    ),
    byOthers: true as const,
  };
}

async function mayRequest(
  { policy }: OfferPorts,
  candidate: ServingRole & { readonly cluster: string },
  context: CommandContext,
): Promise<boolean> {
  const { role, credential, cluster, namespace } = candidate;
  const target: Target = namespace === null ? { kind: "cluster", cluster } : { kind: "namespace", cluster, namespace };
  const as = credential === role.credentials[0] ? {} : { as: credential };
  const args = { person: "me", role: role.name, for: offeredLength(candidate), ...as };
  const question = await policy.simulate({ verb: "grant", target, args, gains: null }, context.person, context);
  const decision = isRefusal(question) ? question : await policy.decide(question);
  return decision.kind === "allow" || decision.kind === "approvals";
}

/** Names what keeps the bot from repeating the line, or returns null. */
function findObstacle(line: StreamLine): string | null {
  if (line.unsupported !== null) return line.unsupported;
  if (line.verb === "exec" && line.command.length === 0) return "no command";
  const spelled = spellRunFlag(line);
  return isRefusal(readRunFlag(spelled)) || !fitsButton(escapedText(spelled)) ? "text that a request can't hold" : null;
}

function offerHeld(grant: Grant, line: StreamLine): Offer {
  const hint = `You already have ${grant.role} in ${grant.where}, so run the line in your own terminal.`;
  return { hint, choices: [], ...(findObstacle(line) === null && { excerpt: formatHolderLine(grant, line) }) };
}

function offerRequest(candidate: ServingRole, located: LocatedLine, { reason }: CommandContext): Offer {
  const { role, credential, namespace } = candidate;
  const line = { ...located.line, namespace: namespace === null ? located.namespace : null };
  const obstacle = findObstacle(line);
  const length = offeredLength(candidate);
  const command = [
    `grant me ${role.name} on ${located.cluster}:${namespace === null ? "" : `${namespace}/`} for ${length}`,
    ...(credential === role.credentials[0] ? [] : [`--as ${credential}`]),
    ...(obstacle === null ? [`--run "${spellRunFlag(line)}"`] : []),
    ...(reason ? [`because ${reason.replaceAll("`", "")}`] : []),
  ].join(" ");
  const hint = [
    `To use kubectl yourself, request ${role.name} (${role.title}): \`/ops ${command}\``,
    obstacle === null
      ? "Once it is approved, you get the line to run."
      : `Once it is approved, run your own line. The bot does not repeat it, because it has ${obstacle}.`,
    ...(located.notFound === null ? [] : [`${located.notFound} was not found with your rights, so check that name.`]),
  ].join("\n");
  return { hint, choices: [{ label: `Request ${role.name} for ${length}`, command: escapedText(command) }] };
}
