// Reads, adds and removes the members of one GitHub team, and detects membership through child teams.

import type { Membership, MembershipOutcome } from "../../core/ports/access-targets.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { JsonApi, JsonRequest } from "../https/json.ts";
import { parseAnswer, parseOrRefuse, type Schema, type Zod } from "../system/answer-schema.ts";

export interface TeamRef {
  readonly organization: string;
  readonly slug: string;
}

const membership = (z: Zod) => z.object({ state: z.string() });
const teamList = (z: Zod) => z.array(z.object({ slug: z.nonEmpty() }));

export class Team {
  readonly #api: JsonApi;
  readonly #slug: string;
  readonly #organization: string;
  readonly #orgPath: string;
  readonly #path: string;

  constructor(api: JsonApi, { organization, slug }: TeamRef) {
    this.#api = api;
    this.#slug = slug;
    this.#organization = organization;
    this.#orgPath = `/orgs/${encodeURIComponent(organization)}`;
    this.#path = `${this.#orgPath}/teams/${encodeURIComponent(slug)}`;
  }

  /** A pending invitation is not a membership. Members of child teams are members too, which only those teams can end. */
  async observe(login: string): Promise<Membership | Refusal> {
    const read = await this.#read(membership, this.#membershipPath(login));
    if (isRefusal(read)) return read;
    if (read !== null) return this.#describeMembership(login, read.state === "active");
    // GitHub also answers 404 for a team that was renamed or is hidden from the credential, so check the team.
    return (await this.checkExists()) ?? { isMember: false, otherwise: "" };
  }

  /** Refuses users outside the organization: GitHub would send them an invitation, which nobody approved. */
  async add(login: string, signal: AbortSignal): Promise<MembershipOutcome> {
    const orgMembership = await this.#read(membership, `${this.#orgPath}/memberships/${encodeURIComponent(login)}`, {
      signal,
    });
    if (isRefusal(orgMembership)) return { kind: "refused", refusal: orgMembership };
    if (orgMembership?.state !== "active") {
      const refusal = this.#api.message(`${login} is no member of the organization ${this.#organization}`);
      return { kind: "refused", refusal };
    }
    const request = { method: "PUT", path: this.#membershipPath(login), body: { role: "member" }, signal } as const;
    const answer = await this.#api.send(request);
    if (answer.kind !== "answer") return answer;
    if (answer.status === 404) return { kind: "refused", refusal: this.#missingTeamRefusal() };

    const added = await parseAnswer(membership, answer.body);
    if (added.kind === "mismatch") return { kind: "unknown", says: `${this.#api.system}: ${added.why}` };
    if (added.value.state === "active") return { kind: "done" };
    return { kind: "unknown", says: "GitHub answered that the membership is not active yet" };
  }

  /** A 404 means either no member or no such team. Reading the membership back tells them apart. */
  async remove(login: string, signal: AbortSignal): Promise<MembershipOutcome> {
    const answer = await this.#api.send({ method: "DELETE", path: this.#membershipPath(login), signal });
    return answer.kind === "answer" ? { kind: "done" } : answer;
  }

  async checkExists(): Promise<Refusal | null> {
    const team = await this.#api.read(this.#path);
    if (isRefusal(team)) return team;
    return team === null ? this.#missingTeamRefusal() : null;
  }

  async #describeMembership(login: string, isMember: boolean): Promise<Membership | Refusal> {
    if (!isMember) return { isMember, otherwise: "" };
    const children = await this.#read(teamList, `${this.#path}/teams`, { query: { per_page: "100" } });
    if (isRefusal(children)) return children;
    for (const { slug } of children ?? []) {
      const path = `${this.#orgPath}/teams/${encodeURIComponent(slug)}/memberships/${encodeURIComponent(login)}`;
      const childMembership = await this.#read(membership, path);
      if (isRefusal(childMembership)) return childMembership;
      if (childMembership?.state === "active") return { isMember, otherwise: `by its child team ${slug}.` };
    }
    return { isMember, otherwise: "" };
  }

  /** Returns null for a 404. */
  async #read<T>(
    schema: Schema<T>,
    path: string,
    request?: Pick<JsonRequest, "query" | "signal">,
  ): Promise<T | null | Refusal> {
    const body = await this.#api.read(path, request);
    return body === null || isRefusal(body) ? body : parseOrRefuse(this.#api, schema, body);
  }

  #missingTeamRefusal(): Refusal {
    return this.#api.hasNo(`team ${this.#slug}`);
  }

  #membershipPath(login: string): string {
    return `${this.#path}/memberships/${encodeURIComponent(login)}`;
  }
}
