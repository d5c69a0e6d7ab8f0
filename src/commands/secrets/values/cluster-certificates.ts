// Reads a cluster's certificates, from cert-manager and plain TLS Secrets, and finds the problem of each.

import { joinGaps } from "../../../core/gaps.ts";
import { at, type Json, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { type KubeObject, type ObjectRef, typedName } from "../../../core/kube/kube.ts";
import { counted } from "../../../core/text/plural.ts";
import { dayMs, hourMs } from "../../../core/time/duration.ts";
import type { Problem, SuggestedFix } from "../../../core/verbs/check.ts";
import {
  certificateKind,
  formatCondition,
  statusTime,
  stuckForMs,
  tlsSecrets,
  warningStart,
} from "../../../kubernetes/cert-manager.ts";
import { isTrue } from "../../../kubernetes/find-condition.ts";
import { type ListingContext, listReadable } from "../../../kubernetes/live/in-clusters.ts";
import { describeFix, formatTitle, shortName } from "../../checks/findings/fixes.ts";
import type { Survey } from "./survey.ts";

export interface ClusterCertificate {
  /** The Certificate, or else the Secret. */
  readonly ref: ObjectRef;
  /** `namespace/name` */
  readonly secret: string;
  /** The cert-manager Certificate, or null for a plain Secret. */
  readonly managed: KubeObject | null;
  /** The Secret's `PublicCertificate`: null if it is unreadable, undefined if the Secret was not seen. */
  readonly content: Json | undefined;
}

export async function readCertificates(listing: ListingContext): Promise<Survey<ClusterCertificate>> {
  const [certificates, secrets] = await Promise.all([
    listReadable(listing, certificateKind),
    listReadable(listing, "secrets", { fieldSelector: tlsSecrets, outline: "certificates" }),
  ]);
  const plain = secrets.items.map(({ ref, object }) => ({
    ref,
    secret: shortName(ref),
    managed: null,
    content: object.certificate,
  }));
  const contents = new Map(plain.map(({ secret, content }) => [secret, content]));
  const managed = certificates.items.map(({ ref, object }) => {
    const secret = `${ref.namespace}/${textAt(object, "spec", "secretName")}`;
    return { ref, secret, managed: object, content: contents.get(secret) };
  });
  const managedSecrets = new Set(managed.map(({ secret }) => secret));
  return {
    items: [...managed, ...plain.filter(({ secret }) => !managedSecrets.has(secret))],
    ...joinGaps([certificates, secrets]),
  };
}

/** Uses the Secret's certificate, because clients get that one whatever the Certificate says. */
export const expiryTime = ({ content, managed }: ClusterCertificate): number | null =>
  numberAt(content, 0, "chainEndsAt") || numberAt(content, 0, "notAfter") || statusTime(managed, "notAfter");

export const certificateHosts = ({ content, managed }: ClusterCertificate): readonly string[] =>
  (content ? listAt(content, "names") : listAt(managed, "spec", "dnsNames")).map(String);

export function certificateFix({ ref, managed }: ClusterCertificate): SuggestedFix {
  if (managed === null || isTrue(managed, "Issuing")) return describeFix(ref);
  return { label: "Renew", command: `renew ${typedName(ref)}` };
}

export function formatExpiry(endsAt: number, now: number): string {
  const day = new Date(endsAt).toISOString().slice(0, 10);
  const days = Math.floor((endsAt - now) / dayMs);
  if (endsAt <= now) return `expired on ${day}`;
  return `expires ${days === 0 ? "within a day" : `in ${counted(days, "day")}`}, on ${day}`;
}

export const formatStuckDuration = (ms: number): string =>
  ms < 2 * dayMs ? counted(Math.floor(ms / hourMs), "hour") : counted(Math.floor(ms / dayMs), "day");

/** Returns a sentence to append about a stuck or failed renewal, or "". */
function formatRenewalTrouble(managed: KubeObject | null, now: number): string {
  const stuckMs = stuckForMs(managed, now);
  if (stuckMs !== null) return `. Its renewal has been under way for ${formatStuckDuration(stuckMs)}`;
  return statusTime(managed, "lastFailureTime") === null || isTrue(managed, "Issuing")
    ? ""
    : `. Its renewal failed: ${formatCondition(managed, "Issuing")}`;
}

export function findProblem(certificate: ClusterCertificate, now: number): Problem | null {
  const { ref, managed, content } = certificate;
  const problem = (how: string, message: string): Problem => {
    const isFailing = how !== "ends-soon" && how !== "not-renewed";
    return { how, message: `${formatTitle(ref)} ${message}`, isFailing, fix: certificateFix(certificate) };
  };
  if (content === null) return problem("unreadable", "has no readable certificate in tls.crt");
  if (at(content, "isChainBroken") === true) return problem("unreadable", "has an unreadable certificate in its chain");
  const endsAt = expiryTime(certificate);
  const hasChainExpiry = at(content, "chainEndsAt") !== undefined;
  const expiryText = `${hasChainExpiry ? "has an issuer in its chain that " : ""}${formatExpiry(endsAt ?? now, now)}`;
  const failure = formatRenewalTrouble(managed, now);
  if (endsAt !== null && endsAt <= now) return problem("expired", expiryText + failure);
  if (numberAt(content, 0, "notBefore") > now) return problem("early", "is not valid yet");
  if (endsAt === null || (managed !== null && !isTrue(managed, "Ready")))
    return problem("not-ready", `is not ready: ${formatCondition(managed, "Ready")}${failure}`);
  if (failure !== "") return problem("not-renewed", expiryText + failure);
  // cert-manager's renewal time counts only if it knows the same expiry date.
  const renewalSource = endsAt === statusTime(managed, "notAfter") ? managed : null;
  return now >= warningStart(endsAt, renewalSource) ? problem("ends-soon", expiryText) : null;
}
