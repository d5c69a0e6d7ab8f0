// The OAuth settings for agents' access tokens, and the URLs derived from them.

export interface AgentOAuth {
  /** Defaults to the issuer of `identity.provider`. In either case its subjects must be those of people's sign-ins. */
  readonly issuer?: string;
  /** Defaults to the resource URL. */
  readonly audience?: string;
  /** The scopes' names in access tokens. */
  readonly scopes: Readonly<Record<AgentScope, string>>;
  /** Clients put this before a scope's name when they request it. Tokens don't contain it. */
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

/** The resource that tokens are requested for (RFC 8707). Clients compare it with their normalized server URL. */
export const resourceUrl = (baseUrl: string): string => `${new URL(baseUrl).origin}${mcpPath}`;

/** Returns the scope that a client requests from the provider. */
export const requestedScope = ({ scopePrefix = "", scopes }: AgentOAuth, scope: AgentScope): string =>
  `${scopePrefix}${scopes[scope]}`;

/** The metadata's `countersign_login`: what `countersign login` needs beyond RFC 9728. */
export interface LoginMetadata {
  readonly client_id?: string;
  readonly port?: number;
  readonly scope_prefix?: string;
  /** The scopes as a client requests them. */
  readonly scopes: Readonly<Record<AgentScope, string>>;
}

export const agentScopes = ["read", "propose"] as const;

export type AgentScope = (typeof agentScopes)[number];
