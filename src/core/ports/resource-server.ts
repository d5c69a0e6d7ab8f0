// The port that checks the OAuth tokens of agents.
import type { AgentScope } from "../config/agent-oauth.ts";
import type { Route, WebResponse } from "../http/route.ts";
import type { Subject } from "../person.ts";
import type { Bearer } from "./agents.ts";

export interface ResourceServer {
  /** The routes that serve the OAuth metadata. */
  readonly routes: Route[];
  /**
   * Returns the token's bearer, or an error response (it has `status`). With `query`, a token in the URL is refused
   * even beside a good header.
   */
  authenticate(headers: ReadonlyMap<string, string>, query?: URLSearchParams): Promise<Bearer | WebResponse>;
  lacksScope(scope: AgentScope): WebResponse;
}

/** Returns the member id of the Slack account that is linked with a sign-in, or null if there is none. */
export type FindAccount = (subject: Subject) => string | null;
