// Dynamic client registration (RFC 7591), always as a public client, so an agent needs only the bot's address.
import { type Json, listAt, textAt } from "../../src/core/json/json.ts";
import type { TokenAnswer, TokenParts } from "./token.ts";

const MAX_CLIENTS = 1_000;

const no = (error: string, says: string): TokenAnswer => ({ status: 400, body: { error, error_description: says } });

export function register({ clients, newSecret, now }: TokenParts, text: string): TokenAnswer {
  const asked = jsonOf(text);
  if (asked === undefined) return no("invalid_client_metadata", "The body is not JSON.");
  if (clients.length >= MAX_CLIENTS) return no("invalid_client_metadata", "Too many clients: restart the demo.");
  const redirectUris = listAt(asked, "redirect_uris");
  if (redirectUris.length === 0 || !redirectUris.every(isWayBack))
    return no("invalid_redirect_uri", "Each redirect URI must be https, http on the loopback, or an app's own scheme.");
  const clientId = `client-${newSecret().slice(0, 16)}`;
  const name = textAt(asked, "client_name").slice(0, 60) || "A program without a name";
  clients.push({ clientId, clientSecret: null, redirectUris, name });
  // Section 3.2.1: what was asked for and is not offered is replaced, and the answer says by what.
  const body = {
    client_id: clientId,
    client_id_issued_at: Math.floor(now() / 1000),
    client_name: name,
    redirect_uris: redirectUris,
    token_endpoint_auth_method: "none",
    grant_types: ["authorization_code", "refresh_token"],
    response_types: ["code"],
  };
  return { status: 201, body };
}

function jsonOf(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return undefined;
  }
}

/** RFC 8252, section 7. */
function isWayBack(uri: Json): uri is string {
  const url = typeof uri === "string" ? URL.parse(uri) : null;
  if (url === null || url.hash !== "") return false;
  if (url.protocol === "http:") return ["127.0.0.1", "[::1]", "localhost"].includes(url.hostname);
  return !["javascript:", "data:", "file:", "blob:", "vbscript:"].includes(url.protocol);
}
