// Checks whether cert-manager has issued a new certificate.
// Source: its pkg/controller/certificates/issuing and readiness.
import { type JsonObject, numberAt, textAt } from "../../core/json/json.ts";
import { formatCondition } from "../cert-manager.ts";
import { isTrue } from "../find-condition.ts";
import type { Judge } from "./judge.ts";

/** The plan keeps this, to compare with. */
export const issuanceState = (certificate: JsonObject) => ({
  revision: numberAt(certificate, 0, "status", "revision"),
  notBefore: textAt(certificate, "status", "notBefore"),
  notAfter: textAt(certificate, "status", "notAfter"),
  failedAt: textAt(certificate, "status", "lastFailureTime"),
});

export const renewed: Judge = {
  name: "certificate-renewed",
  read(object, before) {
    const name = textAt(object, "metadata", "name");
    const now = issuanceState(object);
    if (now.revision <= numberAt(before, 0, "revision")) {
      if (now.failedAt === "" || now.failedAt === before.failedAt)
        return { kind: "running", done: 0, total: 2, message: `Waiting for cert-manager to issue ${name}.` };
      const message = `The renewal of ${name} failed: ${formatCondition(object, "Issuing")}.`;
      return { kind: "failed", done: 0, total: 2, message };
    }
    // One controller counts the revision. Another reads the dates from the Secret, and until then Ready is about the old one.
    if (!isTrue(object, "Ready") || (now.notBefore === before.notBefore && now.notAfter === before.notAfter))
      return {
        kind: "running",
        done: 1,
        total: 2,
        message: `The new certificate of ${name} is issued, but not ready yet.`,
      };
    const message = `The new certificate of ${name} (revision ${now.revision}) is valid until ${now.notAfter.slice(0, 10)}.`;
    const keepsKey = textAt(object, "spec", "privateKey", "rotationPolicy") === "Never";
    return {
      kind: "succeeded",
      done: 2,
      total: 2,
      message: keepsKey ? `${message} It has the same private key.` : message,
    };
  },
};
