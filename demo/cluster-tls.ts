// Makes the certificate of the demo's API server. kubectl sends its token only over TLS.
import { dayMs, hourMs } from "../src/core/time/duration.ts";
import type { SampleClusterOptions } from "./cluster/cluster.ts";
import { issue, newAuthority } from "./secrets/x509.ts";

export function clusterTls(now: number): NonNullable<SampleClusterOptions["tls"]> {
  const validity = { from: new Date(now - hourMs), to: new Date(now + 365 * dayMs) };
  const authority = newAuthority("countersign-demo", validity);
  const server = issue(authority, { commonName: "kube-apiserver", use: "server", ips: ["127.0.0.1"] }, validity);
  return { key: server.keyPem, cert: server.certificatePem, ca: authority.certificatePem };
}
