// A fake of GitHub's REST API for team memberships, following its documentation.

import type { GitHubSettings } from "../../../src/integrations/github/target.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";

export interface GitHubState {
  /** Account number → login; logins can be changed. */
  readonly logins: Map<string, string>;
  /** Logins in the team `breakers`. */
  readonly team: Set<string>;
  readonly invited: Set<string>;
  /** Logins in its child team, `breakers-night`: members of the parent too. */
  readonly children: Set<string>;
  /** The teams that exist. */
  readonly slugs: Set<string>;
}

export function fakeGitHub(): GitHubState & FakeSystem<GitHubSettings> {
  const logins = new Map([
    ["101", "ana"],
    ["102", "ben"],
    ["103", "outsider"],
  ]);
  const team = new Set<string>();
  const invited = new Set<string>();
  const state = { logins, team, invited, children: new Set<string>(), slugs: new Set(["breakers", "breakers-night"]) };
  const settings = { name: "github", organization: "example-org", claim: "github_id", teams: ["breakers"] };
  return { ...state, settings, answer: (call) => answer(call, state) };
}

function answer(call: FakeSystemCall, state: GitHubState): FakeSystemAnswer {
  if (call.headers["user-agent"] === undefined) return { status: 403, body: { message: "User-Agent is required" } };
  const account = /^\/user\/(\d+)$/.exec(call.path)?.[1];
  if (account !== undefined) {
    const login = state.logins.get(account);
    return login === undefined ? missing() : { status: 200, body: { id: Number(account), login } };
  }
  const organization = /^\/orgs\/example-org\/memberships\/([^/]+)$/.exec(call.path)?.[1];
  if (organization !== undefined)
    return organization === "outsider" ? missing() : { status: 200, body: { state: "active", role: "member" } };
  const [, slug = "", rest = ""] = /^\/orgs\/example-org\/teams\/([^/]+)(\/.*)?$/.exec(call.path) ?? [];
  if (!state.slugs.has(slug)) return missing();
  if (rest === "") return { status: 200, body: { slug } };
  if (rest === "/teams") return { status: 200, body: slug === "breakers" ? [{ slug: "breakers-night" }] : [] };
  const login = /^\/memberships\/([^/]+)$/.exec(rest)?.[1];
  if (login === undefined) return missing();
  return slug === "breakers" ? membership(call, login, state) : held(state.children.has(login));
}

const held = (isIn: boolean): FakeSystemAnswer =>
  isIn ? { status: 200, body: { role: "member", state: "active" } } : missing();

/** A user outside the organization gets an invitation, so the membership is pending. */
function membership(
  { method }: FakeSystemCall,
  login: string,
  { logins, team, invited, children }: GitHubState,
): FakeSystemAnswer {
  if (![...logins.values()].includes(login)) return missing();
  if (method === "PUT") {
    if (login === "outsider") invited.add(login);
    else team.add(login);
    return { status: 200, body: { role: "member", state: login === "outsider" ? "pending" : "active" } };
  }
  if (method === "DELETE") return { status: team.delete(login) ? 204 : 404 };
  if (invited.has(login)) return { status: 200, body: { role: "member", state: "pending" } };
  return held(team.has(login) || children.has(login));
}

const missing = (): FakeSystemAnswer => ({ status: 404, body: { message: "Not Found" } });
