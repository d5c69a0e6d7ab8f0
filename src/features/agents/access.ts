// The way in that MCP's tools and `countersign ops` share, so that both count against the same limits.

import type { AgentScope } from "../../core/config/agent-oauth.ts";
import type { Person } from "../../core/person.ts";
import type { AgentCall } from "../../core/ports/agents.ts";
import type { FindAccount } from "../../core/ports/resource-server.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { guard, type PersonRate, personRate } from "../../dispatch/api/commands.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { makeAdmit } from "./admit.ts";
import { attemptsPerMinute } from "./propose.ts";

export interface AgentAccess {
  /** Counts the call, and runs the work if the token has one of the scopes. A fault becomes a refusal. */
  asPerson<T>(
    call: AgentCall,
    scopes: readonly AgentScope[],
    work: (person: Person) => Promise<T>,
  ): Promise<T | Refusal>;
  readonly attempts: PersonRate;
}

export function makeAgentAccess({ deps }: CommandDeps, accountOf: FindAccount): AgentAccess {
  const admit = makeAdmit(deps, accountOf);
  return {
    attempts: personRate("proposals", attemptsPerMinute, "all agents of one person"),
    asPerson: (call, scopes, work) =>
      guard(deps, async () => {
        const person = await admit(call, ...scopes);
        return isRefusal(person) ? person : work(person);
      }),
  };
}
