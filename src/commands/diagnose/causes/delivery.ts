// Finds Secrets that cert-manager or External Secrets failed to create.
import { listAt, textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import { conditionIn } from "../../../kubernetes/health/conditions.ts";
import type { Cause } from "../cause.ts";
import { reliedOnBy } from "../custom/references.ts";
import type { Next } from "../finding.ts";
import { keyOf, type Named, nameOf } from "../named.ts";
import type { World } from "../world.ts";

/** Issuing and fetching take some minutes. The time of the failure is useless as a start: each attempt resets it. */
const usualMs = 5 * minuteMs;

const secretOf = (object: KubeObject, name: string): Named => ({ ...nameOf(object), kind: "Secret", name });

function notReady(world: World, object: KubeObject) {
  const ready = conditionIn(object, "Ready");
  return ready?.isFalse !== true || (ready.since !== null && world.at - ready.since < usualMs) ? null : ready;
}

/** The issuer or store that it names, if that was looked for and does not exist. */
const missingOf = (world: World, object: KubeObject, kinds: RegExp): Named | undefined =>
  reliedOnBy(object).find((one) => kinds.test(one.kind) && world.isAbsent(one));

const becauseOf = (missing: Named | undefined): string =>
  missing === undefined ? "" : `: the ${missing.kind} ${missing.name} does not exist`;

const creation = (missing: Named | undefined, field: string): readonly Next[] =>
  missing === undefined
    ? []
    : [{ kind: "edit", says: `Create the ${missing.kind} ${missing.name}, or name another in ${field}.` }];

const notIssued: Cause = {
  slug: "certificate-not-issued",
  layer: "delivery",
  means: "An issuer gives cert-manager no certificate, so the Secret for it is missing or has an expired one.",
  shownBy: "The Certificate's conditions, in the issuer's words.",
  fix: "Look at its CertificateRequest, Order and Challenge.",
  find: (world) =>
    world.all("Certificate").flatMap((certificate) => {
      const ready = notReady(world, certificate);
      const secret = secretOf(certificate, textAt(certificate, "spec", "secretName"));
      const held = world.certificate(secret);
      // Nobody notices while the old certificate is valid.
      if (ready === null || (held !== undefined && held.notAfter > world.at)) return [];
      const hosts = listAt(certificate, "spec", "dnsNames").slice(0, 3);
      const issuing = conditionIn(certificate, "Issuing");
      const said = issuing?.reason === "Failed" ? issuing.message : ready.message;
      const { namespace, name } = nameOf(certificate);
      const what = hosts.length === 0 ? `the Secret ${secret.name}` : hosts.join(", ");
      const isExpired = held !== undefined || ready.reason === "Expired";
      // The issuers of other projects may have the same kind, and were not looked for.
      const isOwnIssuer = ["", "cert-manager.io"].includes(textAt(certificate, "spec", "issuerRef", "group"));
      const issuer = isOwnIssuer ? missingOf(world, certificate, /^(?:Cluster)?Issuer$/) : undefined;
      const fails = isExpired
        ? `The certificate for ${what} has expired, and cert-manager gets no new one`
        : `cert-manager gets no certificate for ${what}`;
      return [
        {
          object: nameOf(certificate),
          since: null,
          harmed: [secret],
          says: `${fails}${becauseOf(issuer)}`,
          evidence: [{ says: said, weight: 90 }],
          next: [
            ...creation(issuer, "issuerRef"),
            {
              kind: "edit",
              says: "To see where it is stuck:",
              paste: `kubectl describe certificaterequest,order,challenge --namespace ${namespace}  # of ${name}`,
            },
          ],
        },
      ];
    }),
};

const notSynced: Cause = {
  slug: "external-secret-not-synced",
  layer: "delivery",
  means: "External Secrets can't fetch a Secret from where it is kept, so it does not exist in the cluster.",
  shownBy: "The ExternalSecret's condition Ready.",
  fix: "See whether the entry exists in the store, and whether the store lets the operator read it.",
  find: (world) =>
    world.all("ExternalSecret").flatMap((external) => {
      const ready = notReady(world, external);
      const secret = secretOf(external, textAt(external, "spec", "target", "name") || nameOf(external).name);
      if (ready === null || !world.isAbsent(secret)) return [];
      const [told] = world.events(nameOf(external)).filter(({ type }) => type === "Warning");
      const store = textAt(external, "spec", "secretStoreRef", "name");
      const missing = missingOf(world, external, /^(?:Cluster)?SecretStore$/);
      const from = store === "" || missing !== undefined ? "" : ` from the store ${store}`;
      return [
        {
          object: nameOf(external),
          since: null,
          harmed: [secret],
          says: `The Secret ${secret.name} can't be fetched${from}${becauseOf(missing)}`,
          evidence: [
            { says: `${keyOf(nameOf(external))}: ${ready.message}`, weight: 90 },
            ...(told === undefined ? [] : [{ says: textAt(told, "message"), weight: 5 }]),
          ],
          next: [
            ...creation(missing, "secretStoreRef"),
            { kind: "run", label: "Events", verb: "events", on: nameOf(external) },
          ],
        },
      ];
    }),
};

export const deliveryCauses: readonly Cause[] = [notIssued, notSynced];
