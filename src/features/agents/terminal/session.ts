// What the bot knows about one admitted call of `countersign ops`.

import type { Person } from "../../../core/person.ts";
import type { AgentCall } from "../../../core/ports/agents.ts";
import type { PersonRate } from "../../../dispatch/api/commands.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";

export interface Session {
  readonly commandDeps: CommandDeps;
  /** With their agent, so every rule on agents applies. */
  readonly person: Person;
  readonly call: AgentCall;
  readonly attempts: PersonRate;
  /** Aborts when the client hangs up or the bot stops. */
  readonly signal: AbortSignal;
}
