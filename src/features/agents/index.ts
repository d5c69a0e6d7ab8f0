// The feature for AI agents: it serves `/mcp`, where they read and propose changes with a person's token.
import { randomBytes } from "node:crypto";
import { mcpPath } from "../../core/config/agent-oauth.ts";
import type { Feature } from "../../dispatch/feature.ts";
import { makeAgentAccess } from "./access.ts";
import { bodyLimit } from "./mcp/body.ts";
import { mcpEndpoint } from "./mcp/endpoint.ts";
import { makeAgentService } from "./service.ts";

export const agentsFeature: Feature = {
  name: "agents",
  serve({ handling, version, inForce, resourceServer, accountOf }) {
    const { config, clock, log, verbs } = handling.deps;
    const { routes, authenticate, lacksScope } = resourceServer;
    const access = makeAgentAccess(handling, accountOf);
    // The SDK is loaded with the first call that has a valid token.
    const endpoint = mcpEndpoint({
      version,
      clock,
      log,
      authenticate,
      lacksScope,
      verbs,
      agentService: makeAgentService(handling, access),
      answerTerminal: async (...call) =>
        (await import("./terminal/methods.ts")).answerTerminal(handling, access, ...call),
      newId: () => randomBytes(8).toString("hex"),
      maxBodyBytes: bodyLimit(config.limits.manifestBytes),
      baseUrl: () => {
        const { agents, identity } = inForce();
        return agents === null ? null : (identity?.baseUrl ?? null);
      },
    });
    return { routes, endpoint: { ...endpoint, path: mcpPath } };
  },
};
