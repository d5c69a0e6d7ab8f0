// Parses and validates an authorization request (OpenID Connect Core 1.0, section 3.1.2; RFC 7636). Pure.

export interface IdpClient {
  readonly clientId: string;
  /** Null for a public client. */
  readonly clientSecret: string | null;
  /** Compared letter by letter (RFC 9700, section 2.1), but for the port of a public client on the loopback. */
  readonly redirectUris: readonly string[];
  readonly name: string;
}

/** An API that access tokens are issued for (RFC 8707). */
export interface IdpResource {
  readonly resource: string;
  /** Each with what it lets a program do, for the page that asks. */
  readonly scopes: Readonly<Record<string, string>>;
}

export interface AuthorizationRequest {
  readonly client: IdpClient;
  readonly redirectUri: string;
  readonly state: string | null;
  readonly nonce: string | null;
  readonly codeChallenge: string;
  readonly scopes: readonly string[];
  readonly prompt: readonly string[];
  readonly maxAgeMs: number | null;
  readonly acrValues: readonly string[];
  readonly loginHint: string;
  /** Null where only a sign-in is asked for. */
  readonly api: IdpResource | null;
}

export type ParsedRequest =
  | { readonly kind: "request"; readonly request: AuthorizationRequest }
  /** For a page of ours: the way back is not to be trusted. */
  | { readonly kind: "dead-end"; readonly says: string }
  /** For the client, by the way back. */
  | { readonly kind: "error"; readonly error: string; readonly redirectUri: string; readonly state: string | null };

export function readRequest(
  asked: URLSearchParams,
  clients: readonly IdpClient[],
  resources: readonly IdpResource[],
): ParsedRequest {
  const client = clients.find(({ clientId }) => clientId === asked.get("client_id"));
  if (client === undefined) return { kind: "dead-end", says: "This sign-in does not know the program that sent you" };
  const redirectUri = asked.get("redirect_uri") ?? "";
  if (!goesBackTo(client, redirectUri))
    return { kind: "dead-end", says: `${client.name} has no such address to go back to: ${redirectUri}` };
  const state = asked.get("state");
  const api = resources.find(({ resource }) => resource === asked.get("resource")) ?? null;
  const error = protocolError(asked, api);
  if (error !== undefined) return { kind: "error", error, redirectUri, state };
  const maxAge = asked.get("max_age");
  return {
    kind: "request",
    request: {
      client,
      redirectUri,
      state,
      nonce: asked.get("nonce"),
      codeChallenge: asked.get("code_challenge") ?? "",
      scopes: wordsOf(asked, "scope"),
      prompt: wordsOf(asked, "prompt"),
      maxAgeMs: maxAge === null ? null : Number(maxAge) * 1000,
      acrValues: wordsOf(asked, "acr_values"),
      loginHint: asked.get("login_hint") ?? "",
      api,
    },
  };
}

/** RFC 8252, section 7.3: a program on the person's machine listens on whichever port is free. */
function goesBackTo({ redirectUris, clientSecret }: IdpClient, asked: string): boolean {
  const portless = (uri: string) => uri.replace(/^(http:\/\/(?:127\.0\.0\.1|\[::1\]|localhost)):\d+(?=\/|$)/, "$1");
  return redirectUris.some((uri) => uri === asked || (clientSecret === null && portless(uri) === portless(asked)));
}

const wordsOf = (asked: URLSearchParams, name: string): readonly string[] =>
  (asked.get(name) ?? "").split(" ").filter(Boolean);

function protocolError(asked: URLSearchParams, api: IdpResource | null): string | undefined {
  const names = [...asked.keys()];
  if (new Set(names).size !== names.length) return "invalid_request";
  if (asked.has("request") || asked.has("request_uri")) return "request_not_supported";
  if (asked.get("response_type") !== "code") return "unsupported_response_type";
  if (!["query", null].includes(asked.get("response_mode"))) return "invalid_request";
  if (asked.has("resource") && api === null) return "invalid_target";
  const isOfUse = (scope: string) => (api === null ? scope === "openid" : Object.hasOwn(api.scopes, scope));
  if (!wordsOf(asked, "scope").some(isOfUse)) return "invalid_scope";
  const isChallenge = /^[\w-]{43}$/.test(asked.get("code_challenge") ?? "");
  if (asked.get("code_challenge_method") !== "S256" || !isChallenge) return "invalid_request";
  return /^\d{1,9}$/.test(asked.get("max_age") ?? "0") ? undefined : "invalid_request";
}
