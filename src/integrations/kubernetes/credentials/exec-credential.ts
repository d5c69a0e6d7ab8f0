// Writes and reads the ExecCredential objects that kubectl exchanges with a plugin.
// Source: kubernetes.io/docs/reference/config-api/client-authentication.v1
import { createSecureContext } from "node:tls";
import { at, type Json, type JsonObject, listAt, textAt } from "../../../core/json/json.ts";
import { jsonLimits, tryJson } from "../../../core/json/read-json.ts";
import type { ExpiringValue } from "../../cloud/index.ts";
import type { NamedPlugin } from "./named-plugin.ts";

export interface Credential {
  readonly token: string | null;
  /** In PEM. */
  readonly client: { readonly cert: string; readonly key: string } | null;
}

/** The value of KUBERNETES_EXEC_INFO. `cluster` is the kubeconfig's entry, and `authority` its CA in PEM. */
export function execInfo(
  plugin: NamedPlugin,
  cluster: JsonObject,
  { authority, interactive }: { readonly authority: string | null; readonly interactive: boolean },
): string {
  const extension = listAt(cluster, "extensions").find(
    (entry) => at(entry, "name") === "client.authentication.k8s.io/exec",
  );
  const copied = ["server", "tls-server-name", "insecure-skip-tls-verify", "proxy-url", "disable-compression"];
  const info = {
    ...Object.fromEntries(copied.filter((key) => cluster[key]).map((key) => [key, cluster[key]])),
    ...(authority !== null && { "certificate-authority-data": Buffer.from(authority).toString("base64") }),
    config: at(extension, "extension") ?? null,
  };
  const spec = { ...(plugin.provideClusterInfo && { cluster: info }), interactive };
  return JSON.stringify({ kind: "ExecCredential", apiVersion: plugin.apiVersion, spec });
}

/** Returns the credential, or a description of what is wrong that quotes nothing from the output. */
export function readCredential(output: string, apiVersion: string): ExpiringValue<Credential> | string {
  const answer: Json | undefined = tryJson(output, jsonLimits.usual);
  if (at(answer, "kind") !== "ExecCredential") return "did not print an ExecCredential in JSON";
  if (at(answer, "apiVersion") !== apiVersion) return `did not answer in ${apiVersion}, which the kubeconfig asks for`;
  const [token = "", cert = "", key = ""] = ["token", "clientCertificateData", "clientKeyData"].map((name) =>
    textAt(answer, "status", name),
  );
  if (token === "" && cert === "" && key === "") return "gave neither a token nor a certificate";
  if (!/^[ -~]*$/.test(token)) return "gave a token that can't be sent in a header";
  if ((cert !== "" || key !== "") && !isKeyPair(cert, key)) return "did not give a certificate with its key";
  const expiry = at(answer, "status", "expirationTimestamp") ?? null;
  const expiresAt = expiry === null ? Infinity : rfc3339.test(String(expiry)) ? Date.parse(String(expiry)) : Number.NaN;
  if (Number.isNaN(expiresAt)) return "gave an expirationTimestamp that is not an RFC 3339 time";
  // Go writes a time that was never set as the year 1, and kubectl reads that as no expiry.
  const isUnset = expiresAt === Date.parse("0001-01-01T00:00:00Z");
  return {
    value: { token: token || null, client: cert === "" ? null : { cert, key } },
    expiresAt: isUnset ? Infinity : expiresAt,
  };
}

const rfc3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

function isKeyPair(cert: string, key: string): boolean {
  try {
    createSecureContext({ cert, key });
    return cert !== "" && key !== "";
  } catch {
    return false;
  }
}
