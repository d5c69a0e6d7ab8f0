// Builds a kubeconfig for one cluster and one token.
// The output is JSON, which kubectl reads as YAML.
import type { IssuedToken } from "../../../core/ports/clusters.ts";

/** The result contains the token. Give it only to the grant's holder. */
export function kubeconfigText(of: {
  readonly grant: string;
  readonly cluster: string;
  readonly namespace: string | null;
  readonly issued: IssuedToken;
}): string {
  const { grant, cluster, namespace, issued } = of;
  const authority = issued.certificateAuthority;
  const ca =
    authority === null ? {} : { "certificate-authority-data": Buffer.from(authority, "utf8").toString("base64") };
  const { tlsServerName, proxyUrl } = issued;
  const ways = {
    ...(tlsServerName === undefined ? {} : { "tls-server-name": tlsServerName }),
    ...(proxyUrl === undefined ? {} : { "proxy-url": proxyUrl }),
  };
  const config = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: cluster, cluster: { server: issued.server, ...ca, ...ways } }],
    users: [{ name: grant, user: { token: issued.token } }],
    contexts: [{ name: grant, context: { cluster, user: grant, ...(namespace === null ? {} : { namespace }) } }],
    "current-context": grant,
  };
  return `${JSON.stringify(config, null, 2)}\n`;
}
