// The door of agents: `/mcp` and its metadata. The SDK is loaded with the first call that has a valid token.
import { randomBytes } from "node:crypto";
import type { AccountOf } from "../features/agents/admit.ts";
import { agentDesk } from "../features/agents/desk.ts";
import type { Dispatch } from "./dispatch.ts";
import { bodyLimit } from "../features/agents/mcp/body.ts";
import { type Endpoint, mcpEndpoint } from "../features/agents/mcp/endpoint.ts";
import type { Route } from "../core/http/route.ts";
import type { Base } from "./base.ts";
import { openResourceServer } from "./resource-server.ts";

export function openAgents(base: Base, { handling }: Dispatch, accountOf: AccountOf): Endpoint & { routes: Route[] } {
  const { config, version, clock, log } = base;
  const { routes, bearerOf, lacksScope } = openResourceServer(base);
  const endpoint = mcpEndpoint({
    ...{ version, clock, log, bearerOf, lacksScope },
    desk: agentDesk(handling, accountOf),
    verbs: handling.deps.verbs,
    newId: () => randomBytes(8).toString("hex"),
    maxBodyBytes: bodyLimit(config.limits.manifestBytes),
    baseUrl: () => {
      const { agents, identity } = base.inForce();
      return agents === null ? null : (identity?.baseUrl ?? null);
    },
  });
  return { ...endpoint, routes };
}
