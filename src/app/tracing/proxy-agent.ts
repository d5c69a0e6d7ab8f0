// Sends the trace exporter's calls through the proxy. The exporter uses node:http, which ignores the proxy variables.
import { Agent as PlainAgent } from "node:http";
import { Agent as TlsAgent } from "node:https";
import { connect } from "node:tls";
import { readLimited } from "../../core/files/read-limited.ts";
import { proxyFor } from "../../integrations/https/proxy-variables.ts";
import { openTunnel, urlHost, urlPort } from "../../integrations/https/tunnel.ts";

/** Null where the endpoint is called directly. Throws if the proxy variable is unusable. */
export function proxyAgentFor(endpoint: string, timeoutMs: number): PlainAgent | null {
  const proxy = proxyFor(endpoint);
  if (proxy === null) return null;
  const url = new URL(endpoint);
  const isSecure = url.protocol === "https:";
  const agent = isSecure ? new TlsAgent({ keepAlive: true, ...certificates() }) : new PlainAgent({ keepAlive: true });
  agent.createConnection = (options, done) => {
    openTunnel(proxy, { host: urlHost(url), port: urlPort(url), timeoutMs })
      .then((socket) => done?.(null, isSecure ? connect({ ...(options as object), socket }) : socket))
      .catch((error: Error) => done?.(error, undefined as never));
    return undefined;
  };
  return agent;
}

/** The SDK reads these variables only for an agent of its own. */
function certificates(): Readonly<Record<string, Buffer>> {
  const variables = { ca: "CERTIFICATE", cert: "CLIENT_CERTIFICATE", key: "CLIENT_KEY" };
  return Object.fromEntries(
    Object.entries(variables).flatMap(([option, name]) => {
      const file = process.env[`OTEL_EXPORTER_OTLP_TRACES_${name}`] || process.env[`OTEL_EXPORTER_OTLP_${name}`];
      return file ? [[option, readLimited(file)]] : [];
    }),
  );
}
