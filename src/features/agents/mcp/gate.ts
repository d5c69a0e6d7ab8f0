// Checks the Host and Origin of an MCP request, and reads the name of its client.
import { isIP } from "node:net";
import type { WebRequest, WebResponse } from "../../../core/http/route.ts";
import { type Json, textAt } from "../../../core/json/json.ts";
import type { Bearer } from "../../../core/ports/agents.ts";

type Headers = WebRequest["headers"];

/** Builds an error response in JSON-RPC format, because clients show its message. */
export function rejection(status: number, message: string, code = -32_000): WebResponse {
  const body = JSON.stringify({ jsonrpc: "2.0", id: null, error: { code, message } });
  return { status, headers: { "content-type": "application/json" }, body };
}

/** Identifies one agent: a client with a person's token. */
export const agentKey = ({ subject, client }: Bearer): string =>
  JSON.stringify([subject.issuer, subject.subject, client]);

const isLoopback = (name: string | undefined): boolean => ["localhost", "127.0.0.1", "[::1]"].includes(name ?? "");

/**
 * Prevents DNS rebinding (specification, Streamable HTTP, "Security"). An attacking page has its own name in `Host` and
 * `Origin`. A bare IP address is not such a name, and proxies send it. A page can set `X-Forwarded-Host`, but never
 * `Origin`.
 */
export function checkHostAndOrigin(headers: Headers, baseUrl: string): WebResponse | null {
  const base = new URL(baseUrl);
  const origin = headers.get("origin");
  const isLocal = isLoopback(base.hostname) && isLoopback(URL.parse(origin ?? "")?.hostname);
  if (origin !== undefined && origin !== base.origin && !isLocal)
    return rejection(403, "Pages of other sites can't call this server: Origin must be that of identity.baseUrl.");
  const host = hostnameOf(headers.get("host"));
  const isOwn = [host, hostnameOf(headers.get("x-forwarded-host")?.split(",")[0])].includes(base.hostname);
  if (isOwn || isLoopback(host) || isIP(host.replace(/^\[(.*)\]$/, "$1")) !== 0) return null;
  return rejection(403, "Host is not that of identity.baseUrl. A proxy must pass Host on, or set X-Forwarded-Host.");
}

const hostnameOf = (host = ""): string => URL.parse(`http://${host.trim()}`)?.hostname ?? "";

const maxNameLength = 64;

/** The name that the client gives itself, for display only. Rules and limits use the token's client. */
export function selfReportedName(headers: Headers, body: Json): string | null {
  const [, inSession = ""] = (headers.get("mcp-session-id") ?? "").split(".");
  const names = [
    textAt(body, "params", "_meta", "io.modelcontextprotocol/clientInfo", "name"),
    headers.get("x-countersign-client") ?? "",
    Buffer.from(inSession, "base64url").toString(),
  ];
  return names.find((name) => name !== "")?.slice(0, maxNameLength) ?? null;
}

/**
 * A 2025 client reports its name once, in `initialize`, and sends the session id with every later request. The id
 * therefore carries the name to any replica. It gives no right, and nothing is stored under it.
 */
export function sessionHeaders(body: Json, newId: () => string): Readonly<Record<string, string>> {
  if (textAt(body, "method") !== "initialize") return {};
  const name = textAt(body, "params", "clientInfo", "name").slice(0, maxNameLength);
  return { "mcp-session-id": `${newId()}.${Buffer.from(name).toString("base64url")}` };
}
