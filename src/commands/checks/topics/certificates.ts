// Routine check that finds certificates that clients reject or soon will.
// Certificates of ingresses are judged by the same rules as `diagnose`.

import { mapConcurrently } from "../../../core/async/map-concurrently.ts";
import { listAt, textAt } from "../../../core/json/json.ts";
import { typedName } from "../../../core/kube/kube.ts";
import type { Check, Problem, Verdict } from "../../../core/verbs/check.ts";
import { type ClusterCheckContext, inClusters } from "../../../kubernetes/live/in-clusters.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { certificateCauses } from "../../diagnose/causes/certificate.ts";
import { diagnose } from "../../diagnose/diagnose.ts";
import { Gathering } from "../../diagnose/gather/gathering.ts";
import {
  type ClusterCertificate,
  certificateFix,
  findProblem,
  readCertificates,
} from "../../secrets/values/cluster-certificates.ts";
import { formatTitle } from "../findings/fixes.ts";

const atOnce = 4;
const eachMs = 5_000;

export const certificates: Check = {
  name: "certificates",
  set: "daily",
  run: inClusters(async (here) => {
    const { items } = await here.list("ingresses.networking.k8s.io");
    const uses = items.flatMap((ingress) =>
      listAt(ingress.object, "spec", "tls").map((tls) => ({ ingress, name: textAt(tls, "secretName") })),
    );
    const { items: all, gaps } = await readCertificates(here);
    const bySecret = new Map(all.map((held) => [held.secret, held]));
    const reported = new Set<ClusterCertificate>();
    const ofIngresses = await mapConcurrently(
      uses.filter(({ name }) => name !== ""),
      atOnce,
      async ({ ingress, name }) => {
        const verdict = await judgeCertificate(here, ingress, name);
        const held = bySecret.get(`${ingress.ref.namespace}/${name}`);
        if (held === undefined || !("key" in verdict)) return verdict;
        reported.add(held);
        return { ...verdict, problem: joinProblems(verdict.problem, held, here.now) };
      },
    );
    return [
      ...ofIngresses,
      ...all
        .filter((held) => !reported.has(held))
        .map((held) => ({ key: formatTitle(held.ref), problem: findProblem(held, here.now) })),
      ...gaps.map((unchecked) => ({ unchecked })),
    ];
  }),
};

/** One finding for an ingress and its certificate. A renewal does not add a missing host. */
function joinProblems(ofIngress: Problem | null, held: ClusterCertificate, now: number): Problem | null {
  if (ofIngress === null) return findProblem(held, now);
  return held.managed === null || ofIngress.how === "certificate-for-other-host"
    ? ofIngress
    : { ...ofIngress, fix: certificateFix(held) };
}

async function judgeCertificate(
  { ports, cluster, now }: ClusterCheckContext,
  { ref, object }: Live,
  name: string,
): Promise<Verdict> {
  const denied = ports.checks.denies("diagnose", [{ kind: "object", object: ref }]);
  if (denied !== null) return { unchecked: denied };
  const gathering = new Gathering(cluster, ports.clock, eachMs);
  gathering.add([object]);
  await gathering.certificate({ kind: "Secret", namespace: ref.namespace ?? "", name });
  const facts = gathering.facts({ at: now, target: null });
  if (facts.certificates.length + facts.absent.length === 0)
    return { unchecked: `${formatTitle(ref)}: ${facts.unread[0] ?? `The Secret ${name} holds no certificate.`}` };
  const { causes, risks } = diagnose({ ...facts, signals: [] }, certificateCauses);
  const [found] = [...causes, ...risks];
  const fix = { label: "Diagnose", command: `diagnose ${typedName(ref)}` };
  return {
    key: `${formatTitle(ref)} ${name}`,
    problem: found === undefined ? null : { message: found.message, how: found.cause, isFailing: !found.isRisk, fix },
  };
}
