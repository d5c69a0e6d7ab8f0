// Agents: programs that read and propose with a person's token. The person is the requester, and the agent never votes.
import type { AgentOAuth } from "./agent-oauth.ts";
import type { GroupName } from "./ids.ts";

export interface Agent {
  /** The OAuth client that the provider gave the token to. Rules and limits go by it. */
  readonly client: string;
  /** For showing only: "Claude Code". */
  readonly title: string;
}

export const agentScopes = ["read", "propose"] as const;
export type AgentScope = (typeof agentScopes)[number];

/** The verbs that agents read with. Each is a tool of the same name. */
export const agentReads = [
  ...["status", "get", "describe", "logs", "events", "history", "changes", "diff", "metrics", "alerts", "diagnose"],
] as const;

export interface AgentsConfig {
  /** One of them approves what the rules would let the person do alone. */
  readonly approvers: readonly GroupName[];
  readonly clients: readonly { readonly id: string; readonly title: string }[];
  readonly limits: {
    readonly callsPerMinute: number;
    readonly callsPerMinuteOfAgent: number;
    readonly openProposals: number;
    readonly proposalsPerHour: number;
  };
  readonly oauth: AgentOAuth;
}

/** What well-known clients call themselves in MCP, in lower case. */
const knownNames: ReadonlyMap<string, string> = new Map([
  ["claude-code", "Claude Code"],
  ["claude code", "Claude Code"],
  ["claude-ai", "Claude"],
  ["visual studio code", "VS Code"],
  ["cursor-vscode", "Cursor"],
  ["cursor", "Cursor"],
]);

/** A name that a client gave itself is a stranger's text: unless it is a known one, it is short and stands in quotes. */
export function agentOf({ clients }: Pick<AgentsConfig, "clients">, client: string, ownName: string | null): Agent {
  const known = clients.find(({ id }) => id === client)?.title ?? knownNames.get(ownName?.trim().toLowerCase() ?? "");
  const name = (ownName ?? client).replace(/[^A-Za-z0-9_-]+/g, "-").slice(0, 32);
  return { client, title: known ?? `“${name}”` };
}

/** Of a request that an agent proposed. */
export interface Proposed {
  /** How often it proposed this same change. */
  readonly count: number;
  /** Digests of the idempotency keys that lead to it, each with the digest of what was said with that key. */
  readonly keys: readonly { readonly name: string; readonly said: string }[];
}
