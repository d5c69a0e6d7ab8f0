// Finds ingress TLS certificates that are missing, expired, for another host, or about to expire.

import { listAt, textAt } from "../../core/json/json.ts";
import type { KubeObject } from "../../core/kube/kube.ts";
import { dayMs } from "../../core/time/duration.ts";
import { isoDay } from "../../core/time/plain-time.ts";
import { ingressServiceNames } from "../../kubernetes/relations/route-backends.ts";
import { ingressAndWorkloads } from "../backends.ts";
import type { Cause } from "../cause.ts";
import type { Certificate } from "../facts.ts";
import type { Finding } from "../finding.ts";
import { nameOf, type ObjectName } from "../object-names.ts";
import type { Snapshot } from "../snapshot.ts";

/** Certificates are usually renewed 30 days before they expire. With less than this left, renewal has failed. */
const expiryWarningMs = 14 * dayMs;

interface CertificateUse {
  readonly ingress: KubeObject;
  readonly secret: ObjectName;
  readonly hosts: readonly string[];
}

const certificateUses = (snapshot: Snapshot): readonly CertificateUse[] =>
  snapshot.all("Ingress").flatMap((ingress) =>
    listAt(ingress, "spec", "tls").flatMap((tls): readonly CertificateUse[] => {
      const name = textAt(tls, "secretName");
      const hosts = listAt(tls, "hosts").filter((host) => typeof host === "string");
      // Without a Secret name, the controller uses a certificate of its own.
      return name === "" ? [] : [{ ingress, hosts, secret: { ...nameOf(ingress), kind: "Secret", name } }];
    }),
  );

/** Returns the services that the hosts of one certificate route to. */
const servicesOfHosts = (ingress: KubeObject, hosts: readonly string[]): readonly string[] =>
  hosts.length === 0
    ? ingressServiceNames(ingress)
    : listAt(ingress, "spec", "rules")
        .filter((rule) => hosts.includes(textAt(rule, "host")))
        .flatMap((rule) => listAt(rule, "http", "paths").map((path) => textAt(path, "backend", "service", "name")));

const buildFinding = (
  snapshot: Snapshot,
  { ingress, secret, hosts }: CertificateUse,
  message: string,
  evidence: string,
  weight: number,
) => ({
  object: secret,
  harmed: ingressAndWorkloads(snapshot, ingress, servicesOfHosts(ingress, hosts)),
  message,
  evidence: [{ message: evidence, weight }],
});

type CertificateFinding = Omit<Finding, "cause" | "next" | "since">;
const certificateFindings = (
  snapshot: Snapshot,
  toFinding: (
    use: CertificateUse,
    certificate: Certificate,
  ) => (CertificateFinding & { readonly since: number | null }) | null,
) =>
  certificateUses(snapshot).flatMap((use) => {
    const certificate = snapshot.certificate(use.secret);
    const finding = certificate === undefined ? null : toFinding(use, certificate);
    const { namespace, name } = use.secret;
    const paste = `kubectl describe secret ${name} --namespace ${namespace}`;
    return finding === null
      ? []
      : [{ ...finding, next: [{ kind: "edit" as const, message: "Its annotations tell who renews it:", paste }] }];
  });

const secretMissing: Cause = {
  slug: "tls-secret-missing",
  layer: "network",
  comesFrom: ["delivery"],
  means:
    "An ingress names a Secret with its certificate, and there is none. People get the controller's own, which is rarely right.",
  shownBy: "The ingress names the Secret, and it was looked for.",
  fix: "Create it, or see why cert-manager did not.",
  find: (snapshot) =>
    certificateUses(snapshot)
      .filter(({ secret }) => snapshot.isAbsent(secret))
      .map((use) => ({
        ...buildFinding(
          ...([snapshot, use] as const),
          `The Secret ${use.secret.name} with the certificate of ${formatHosts(use)} does not exist, so browsers may refuse it`,
          ...([`The Secret ${use.secret.name} was looked for in ${use.secret.namespace}.`, 65] as const),
        ),
        since: null,
        next: [{ kind: "edit", message: `Create the Secret ${use.secret.name}, of type kubernetes.io/tls.` }],
      })),
};

const expired: Cause = {
  slug: "certificate-expired",
  layer: "network",
  comesFrom: ["delivery"],
  means: "The certificate of an ingress has expired, or is not valid yet. Browsers and clients refuse it.",
  shownBy: "The dates in the certificate.",
  fix: "Renew it, and see why it was not renewed by itself.",
  find: (snapshot) =>
    certificateFindings(snapshot, (use, { notBefore, notAfter }) => {
      if (notAfter > snapshot.at && notBefore <= snapshot.at) return null;
      const isExpired = notAfter <= snapshot.at;
      const message = isExpired ? "its certificate has expired" : "its certificate is not valid yet";
      const evidence = `Its dates are ${isoDay(notBefore)} to ${isoDay(notAfter)}.`;
      const since = isExpired ? notAfter : null;
      return { ...buildFinding(snapshot, use, `Browsers refuse ${formatHosts(use)}: ${message}`, evidence, 95), since };
    }),
};

const wrongHost: Cause = {
  slug: "certificate-for-other-host",
  layer: "network",
  comesFrom: ["delivery"],
  means: "The certificate of an ingress is for other hosts than the ingress serves. Browsers refuse it.",
  shownBy: "The names in the certificate.",
  fix: "Renew it with the missing name, or name the right Secret.",
  find: (snapshot) =>
    certificateFindings(snapshot, (use, { names }) => {
      const uncovered = use.hosts.filter((host) => !names.some((name) => coversHost(name, host)));
      if (uncovered.length === 0 || names.length === 0) return null;
      const message = `Browsers refuse ${uncovered.join(", ")}: the certificate in ${use.secret.name} is for other hosts`;
      return { ...buildFinding(snapshot, use, message, `It is for ${names.slice(0, 5).join(", ")}.`, 70), since: null };
    }),
};

const expiresSoon: Cause = {
  slug: "certificate-ends-soon",
  layer: "network",
  isRisk: true,
  means: "The certificate of an ingress ends within 14 days, and nothing has renewed it.",
  shownBy: "The dates in the certificate.",
  fix: "Renew it.",
  find: (snapshot) =>
    certificateFindings(snapshot, (use, { notAfter }) => {
      const remainingMs = notAfter - snapshot.at;
      if (remainingMs <= 0 || remainingMs > expiryWarningMs) return null;
      const days = Math.floor(remainingMs / dayMs);
      const when = days === 0 ? "today" : days === 1 ? "tomorrow" : `in ${days} days`;
      const message = `The certificate of ${formatHosts(use)} ends ${when}`;
      return { ...buildFinding(snapshot, use, message, `It is valid until ${isoDay(notAfter)}.`, 60), since: null };
    }),
};

export const certificateCauses: readonly Cause[] = [secretMissing, expired, wrongHost, expiresSoon];

const formatHosts = ({ hosts, ingress }: CertificateUse): string =>
  hosts.length === 0 ? nameOf(ingress).name : hosts.join(", ");

/** RFC 6125: a star stands for one whole label. */
const coversHost = (name: string, host: string): boolean =>
  name.toLowerCase() === host.toLowerCase() ||
  (name.startsWith("*.") && host.toLowerCase().split(".").slice(1).join(".") === name.slice(2).toLowerCase());
