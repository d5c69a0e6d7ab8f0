// Envoy's external authorization (HTTP) in front of MCP servers: a tool call passes once people have approved it.
// It needs Node.js 26 and `npm install jose canonicalize`. See docs/integrations/approval-service.md.
import { createServer, type IncomingMessage, type Server } from "node:http";
import { text } from "node:stream/consumers";
import { createRemoteJWKSet, jwtVerify } from "jose";
import { passes } from "./pass.ts";

/** Envoy lets a request pass on 200 alone. It hands any other answer to the client. */
type Verdict = readonly [status: number, says: string];

interface Message {
  readonly method?: unknown;
  readonly params?: { readonly name?: unknown; readonly arguments?: object };
}

export function extAuthz(env: NodeJS.ProcessEnv): Server {
  const set = (name: string): string => {
    if (!env[name]) throw new Error(`${name} is not set`);
    return env[name];
  };
  const pass = passes({
    url: set("COUNTERSIGN_URL"),
    issuer: set("COUNTERSIGN_ISSUER"),
    caller: set("COUNTERSIGN_CALLER"),
    token: set("COUNTERSIGN_CALLER_TOKEN"),
  });
  const provider = { issuer: set("OIDC_ISSUER"), audience: set("OIDC_AUDIENCE") };
  const providerKeys = createRemoteJWKSet(new URL(set("OIDC_JWKS_URL")));
  const openTools = (env.OPEN_TOOLS ?? "").split(",").map((one) => one.trim());

  async function decide(request: IncomingMessage): Promise<Verdict> {
    if (request.headers["x-envoy-auth-partial-body"] === "true") return [413, "The call is too large."];
    const body = await text(request);
    if (request.method !== "POST" && body === "") return [200, ""];
    const message = plainMessage(body);
    if (message === null) return [400, "Send one JSON-RPC message, with each key once and no very large number."];
    if (message.method !== "tools/call") return [200, ""];
    const [tool, parameters] = [message.params?.name, message.params?.arguments ?? {}];
    if (typeof tool !== "string" || !hasOnly(message.params, ["name", "arguments", "_meta"]))
      return [400, "A tool call has only “name”, “arguments” and “_meta”."];
    if (tool !== "" && openTools.includes(tool)) return [200, ""];
    // Envoy Gateway runs this before its own JWT filter, so no header with claims can be trusted here.
    const token = request.headers.authorization?.replace(/^Bearer /i, "") ?? "";
    const verified = await jwtVerify(token, providerKeys, { ...provider, requiredClaims: ["sub"] }).catch(() => null);
    if (verified === null) return [401, "The access token is missing, wrong or expired."];
    const why = await pass({ who: `${provider.issuer}#${verified.payload.sub}`, tool, parameters });
    return why === null ? [200, ""] : [403, why];
  }

  return createServer(async (request, response) => {
    const [status, says] = await decide(request).catch((error: unknown): Verdict => {
      console.error("could not decide:", error instanceof Error ? error.message : "unknown error");
      return [403, "The approval could not be checked. Repeat the call later."];
    });
    const challenge = status === 401 ? { "www-authenticate": 'Bearer error="invalid_token"' } : {};
    response.writeHead(status, { "content-type": "text/plain; charset=utf-8", ...challenge }).end(says);
  });
}

/** null for what the gateway's parser could read differently: a batch, `Method`, a key twice, a rounded integer. */
function plainMessage(body: string): Message | null {
  const stringsIn = (json: string) => json.match(/"[^"\\]*(?:\\.[^"\\]*)*"/g)?.length;
  let isRounded = false;
  try {
    const message = JSON.parse(body, (_key, value: unknown) => {
      isRounded ||= typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER;
      return value;
    }) as Message;
    const isWhole = !isRounded && stringsIn(body) === stringsIn(JSON.stringify(message));
    return isWhole && hasOnly(message, ["jsonrpc", "id", "method", "params", "result", "error"]) ? message : null;
  } catch {
    return null;
  }
}

function hasOnly(value: unknown, keys: readonly string[]): boolean {
  return typeof value === "object" && value !== null && Object.keys(value).every((key) => keys.includes(key));
}

if (import.meta.main === undefined) throw new Error(`Node ${process.versions.node} is too old. Use Node 26.`);
if (import.meta.main) extAuthz(process.env).listen(Number(process.env.PORT ?? 9002));
