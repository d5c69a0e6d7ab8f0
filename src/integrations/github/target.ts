// Adds people to the teams of a GitHub organization and removes them, for temporary access.
// Source: docs.github.com/rest/teams/members, /rest/teams/teams, /rest/orgs/members, /rest/users/users.

import type { Person } from "../../core/person.ts";
import type { Member, MembershipOutcome, OpenedTarget } from "../../core/ports/access-targets.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { idFromClaim } from "../https/claimed-id.ts";
import { deadlineSignal } from "../https/deadline.ts";
import type { JsonApi } from "../https/json.ts";
import { parseOrRefuse, type Zod } from "../system/answer-schema.ts";
import { Team } from "./team.ts";

export interface GitHubSettings {
  readonly name: string;
  readonly organization: string;
  /** The sign-in claim that holds the account's number. The number never changes; a login can pass to another user. */
  readonly claim: string;
  /** Slugs of the teams that may be granted. */
  readonly teams: readonly string[];
}

export function gitHubTarget(api: JsonApi, settings: GitHubSettings): OpenedTarget {
  const { name, teams } = settings;
  const team = (slug: string): Team => new Team(api, { organization: settings.organization, slug });
  return {
    name,
    title: api.system,
    memberOf: (person) => findAccount(api, settings, person),
    async observe(member, slug) {
      const account = await lookUpAccount(api, member.id);
      return isRefusal(account) ? account : team(slug).observe(account.name);
    },
    async add(member, slug, deadlineMs): Promise<MembershipOutcome> {
      if (!teams.includes(slug)) return { kind: "refused", refusal: api.notNamed(`team ${slug}`, teams) };
      const signal = deadlineSignal(deadlineMs);
      const account = await lookUpAccount(api, member.id, signal);
      return isRefusal(account) ? { kind: "refused", refusal: account } : team(slug).add(account.name, signal);
    },
    async remove(member, slug, deadlineMs): Promise<MembershipOutcome> {
      const signal = deadlineSignal(deadlineMs);
      const account = await lookUpAccount(api, member.id, signal);
      return isRefusal(account) ? { kind: "refused", refusal: account } : team(slug).remove(account.name, signal);
    },
    async examine() {
      for (const slug of teams) {
        const refusal = await team(slug).checkExists();
        if (refusal !== null) return refusal;
      }
      return null;
    },
  };
}

async function findAccount(api: JsonApi, settings: GitHubSettings, person: Person): Promise<Member | Refusal> {
  const id = idFromClaim(person, { system: api.system, claim: settings.claim, form: /^[1-9]\d{0,18}$/ });
  return isRefusal(id) ? id : lookUpAccount(api, id);
}

const user = (z: Zod) => z.object({ id: z.id(), login: z.nonEmpty() });

/** Looks up the current login by the account's number, because a login may change owner between two calls. */
async function lookUpAccount(api: JsonApi, id: string, signal?: AbortSignal): Promise<Member | Refusal> {
  const body = await api.read(`/user/${encodeURIComponent(id)}`, signal === undefined ? {} : { signal });
  if (isRefusal(body)) return body;
  if (body === null) return api.message(`it has no account number ${id}`);

  const account = await parseOrRefuse(api, user, body);
  if (isRefusal(account)) return account;
  if (String(account.id) !== id) return api.unreachable("it answered about another account");
  return { id, name: account.login };
}
