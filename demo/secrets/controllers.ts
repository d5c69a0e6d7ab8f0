// Fakes of cert-manager 1.21 and External Secrets 1.3: the writes of one reconcile round, following their source.
import { X509Certificate } from "node:crypto";
import { digestOf } from "../../src/core/json/digest.ts";
import { at, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { dayMs } from "../../src/core/time/duration.ts";
import { issue, newAuthority } from "./x509.ts";

/** The Secret is written first. The status is a merge patch. */
export interface Writes {
  readonly secret?: JsonObject;
  readonly status: JsonObject;
}

export interface ControllerInputs {
  readonly now: number;
  /** The secret store, by key. */
  readonly store: Readonly<Record<string, string>>;
  /** Why the issuer refuses. */
  readonly issuerSays?: string;
}

const stamp = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;
const conditions = (object: JsonObject) => listAt(object, "status", "conditions");
const without = (object: JsonObject, type: string) => conditions(object).filter((one) => at(one, "type") !== type);
const has = (object: JsonObject, type: string, status: string): boolean =>
  conditions(object).some((one) => at(one, "type") === type && at(one, "status") === status);

function secretOf(metadata: JsonObject, type: string, values: Readonly<Record<string, string>>): JsonObject {
  const data = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, btoa(value)]));
  return { apiVersion: "v1", kind: "Secret", metadata, type, data };
}

/** Valid for 90 days, cert-manager's default. */
export function tlsSecret(metadata: JsonObject, hosts: readonly string[], from: number): JsonObject {
  const validity = { from: new Date(from), to: new Date(from + 90 * dayMs) };
  const made = issue(newAuthority("Acme", validity), { commonName: "acme", use: "server", hosts }, validity);
  return secretOf(metadata, "kubernetes.io/tls", { "tls.crt": made.certificatePem, "tls.key": made.keyPem });
}

/** pkg/controller/certificates: `issuing` acts on the condition, and `readiness` reads the Secret afterwards. */
export function certManager(
  certificate: JsonObject,
  secret: JsonObject | null,
  outside: ControllerInputs,
): Writes | null {
  if (has(certificate, "Issuing", "True")) return issuing(certificate, outside);
  if (secret === null) return null;
  const held = new X509Certificate(atob(textAt(secret, "data", "tls.crt")));
  const [from, to] = [Date.parse(held.validFrom), Date.parse(held.validTo)];
  if (textAt(certificate, "status", "notAfter") === stamp(to)) return null;
  const ready = {
    type: "Ready",
    status: "True",
    reason: "Ready",
    message: "Certificate is up to date and has not expired",
  };
  const dates = { notBefore: stamp(from), notAfter: stamp(to), renewalTime: stamp(to - (to - from) / 3) };
  return { status: { ...dates, conditions: [...without(certificate, "Ready"), ready] } };
}

function issuing(certificate: JsonObject, { now, issuerSays }: ControllerInputs): Writes {
  const others = without(certificate, "Issuing");
  const next = (field: string): number => numberAt(certificate, 0, "status", field) + 1;
  if (issuerSays !== undefined) {
    const message = `The certificate request has failed to complete and will be retried: ${issuerSays}`;
    const failed = { type: "Issuing", status: "False", reason: "Failed", message };
    return {
      status: {
        conditions: [...others, failed],
        lastFailureTime: stamp(now),
        failedIssuanceAttempts: next("failedIssuanceAttempts"),
      },
    };
  }
  const metadata = {
    namespace: textAt(certificate, "metadata", "namespace"),
    name: textAt(certificate, "spec", "secretName"),
  };
  return {
    secret: tlsSecret(metadata, listAt(certificate, "spec", "dnsNames").map(String), now),
    status: { conditions: others, revision: next("revision"), lastFailureTime: null, failedIssuanceAttempts: null },
  };
}

/** pkg/controllers/externalsecret, for `refreshPolicy: OnChange`. A failure changes only the condition. */
export function externalSecrets(external: JsonObject, { now, store }: ControllerInputs): Writes | null {
  const { namespace = "", name = "", generation, labels = {}, annotations = {} } = mapAt(external, "metadata");
  const version = `${generation}-${digestOf({ labels, annotations }).slice(-32)}`;
  if (textAt(external, "status", "syncedResourceVersion") === version) return null;
  const values = listAt(external, "spec", "data").map((one) => [
    textAt(one, "secretKey"),
    store[textAt(one, "remoteRef", "key")],
  ]);
  const ready = (status: string, reason: string, message: string) => [{ type: "Ready", status, reason, message }];
  if (values.some(([, value]) => value === undefined)) {
    const failed = ready("False", "SecretSyncedError", "could not get secret data from provider");
    return has(external, "Ready", "False") ? null : { status: { conditions: failed } };
  }
  const metadata = { namespace, name: textAt(external, "spec", "target", "name") || name, labels, annotations };
  return {
    secret: secretOf(metadata, "Opaque", Object.fromEntries(values)),
    status: {
      conditions: ready("True", "SecretSynced", "secret synced"),
      refreshTime: stamp(now),
      syncedResourceVersion: version,
    },
  };
}
