// Finds the channels and people to notify of a break-glass use. An unknown name never blocks the use.
import { findEligibleApprovers } from "../../approvals/quorum/eligible.ts";
import { isHuman, type Person } from "../../core/person.ts";
import type { People } from "../../core/ports/people.ts";
import type { BreakGlass } from "../../core/records/break-glass.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { listCandidates } from "../decide/eligibility.ts";
import type { Deps } from "../deps.ts";

export interface BreakGlassRecipients {
  /** The ids of channels and people to send to. */
  readonly to: readonly string[];
  /** Channels and groups that could not be found, by the names that the policy has for them. */
  readonly notNotified: readonly string[];
}

type RecipientDeps = Pick<Deps, "people" | "channelId" | "channels" | "log" | "clock">;

/** Somebody is waiting in an emergency. A name that Slack does not resolve in this time is listed as not notified. */
const lookupTimeoutMs = 5_000;

export async function breakGlassRecipients(
  deps: RecipientDeps,
  rule: BreakGlass,
  request: Request,
  by: Person,
): Promise<BreakGlassRecipients> {
  const channels = await Promise.all(rule.tell.map(async (name) => ({ name, id: await resolveChannel(deps, name) })));
  const skipped = await skippedApprovers(deps.people, request, by);
  const notNotified = [...channels.flatMap(({ name, id }) => (id === null ? [name] : [])), ...skipped.unknown];
  if (notNotified.length > 0)
    deps.log.warn("not everybody is told of break-glass", { request: request.id, untold: notNotified.join(", ") });
  const found = channels.flatMap(({ id }) => (id === null ? [] : [id]));
  return { to: [...new Set([deps.channels.audit, ...found, ...skipped.userIds])], notNotified };
}

async function resolveChannel(deps: RecipientDeps, name: string): Promise<string | null> {
  const cancel = new AbortController();
  const timeout = deps.clock.wait(lookupTimeoutMs, cancel.signal).then(() => null);
  const id = await Promise.race([deps.channelId(name).catch(() => null), timeout]);
  cancel.abort();
  return id === null || isRefusal(id) ? null : id;
}

/** Returns everybody who could have given a missing vote, and the groups whose members are unknown. */
async function skippedApprovers(
  people: People,
  request: Request,
  by: Person,
): Promise<{ readonly userIds: readonly string[]; readonly unknown: readonly string[] }> {
  if (request.requirement === null) return { userIds: [], unknown: [] };
  const unknown = new Set<string>();
  const tolerant: People = {
    ...people,
    async members(group) {
      const members = await people.members(group);
      if (!isRefusal(members)) return members;
      unknown.add(`group ${group}`);
      return [];
    },
  };
  const candidates = await listCandidates(tolerant, request, request.requirement);
  if (isRefusal(candidates)) return { userIds: [], unknown: [...unknown] };
  const { eligible, lapsed } = findEligibleApprovers(request, candidates);
  const skipped = [...eligible, ...lapsed].filter((ref) => !isHuman(by, ref.human));
  return { userIds: skipped.map(({ userId }) => userId), unknown: [...unknown] };
}
