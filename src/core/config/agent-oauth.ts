// How agents' access tokens look at the company's provider, and the addresses that follow from the configuration.

export interface AgentOAuth {
  /** Absent: that of `identity.provider`. Either way its subjects are those that people's links name. */
  readonly issuer?: string;
  /** Absent: the resource. */
  readonly audience?: string;
  /** As access tokens name them. */
  readonly scopes: Readonly<Record<AgentScope, string>>;
  /** Before a scope's name where a client asks for it, and not in tokens. */
  readonly scopePrefix?: string;
  readonly subjectClaim: string;
  readonly introspect: boolean;
  readonly onlyListedClients: boolean;
  readonly loginClientId?: string;
  readonly loginPort?: number;
}

export const mcpPath = "/mcp";

/** RFC 9728, section 3. */
export const resourceMetadataPath = "/.well-known/oauth-protected-resource";

/** RFC 8707: what tokens are asked for. Clients compare it with their address after they have normalised that. */
export const resourceOf = (baseUrl: string): string => `${new URL(baseUrl).origin}${mcpPath}`;

/** What a client asks the provider for. */
export const askedScope = ({ scopePrefix = "", scopes }: AgentOAuth, scope: AgentScope): string =>
  `${scopePrefix}${scopes[scope]}`;

/** The metadata's `countersign_login`: what `countersign login` needs beyond RFC 9728. */
export interface LoginMetadata {
  readonly client_id?: string;
  readonly port?: number;
  readonly scope_prefix?: string;
  /** As they are asked for. */
  readonly scopes: Readonly<Record<AgentScope, string>>;
}

export const agentScopes = ["read", "propose"] as const;

export type AgentScope = (typeof agentScopes)[number];
