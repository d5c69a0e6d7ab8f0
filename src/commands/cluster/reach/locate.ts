// Follows a destination as the calling pod would: through its hosts file, its search domains and ExternalName Services.

import { textAt } from "../../../core/json/json.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import { metadataName } from "../../../core/kube/object-fields.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { canonicalIp } from "../../../kubernetes/network/ip.ts";
import { findNameServer } from "../../../kubernetes/network/name-server.ts";
import type { Place } from "./destination.ts";
import { locateAddress } from "./locate-address.ts";
import {
  explainMissing,
  findObject,
  locatedWorkload,
  locateMissingObject,
  podOwners,
  readObjectPath,
} from "./locate-object.ts";
import { type Located, unlessOutside, unreadable, withFirstSentence } from "./located.ts";
import { objectNamespace, type Reader, services } from "./reader.ts";
import { step } from "./report.ts";
import { findHostAlias, findPodRecord, listServiceNames, type ServiceName, usualDomain } from "./resolver.ts";

interface Lookup {
  readonly reader: Reader;
  readonly caller: KubeObject;
  /** How many ExternalName Services were followed. */
  readonly aliases: number;
}

const maxAliases = 5;

export async function locate(reader: Reader, caller: KubeObject, place: Place): Promise<Located | Refusal> {
  const lookup = { reader, caller, aliases: 0 };
  if (place.kind === "address") return locateAddress(reader, caller, place.address);
  if (place.kind === "host") return locateTypedHost(lookup, place.host);
  const query = readObjectPath(reader, place.path);
  if (isRefusal(query)) return query;
  const found = await findObject(reader, query);
  if (found === null || isRefusal(found)) return locateMissingObject(reader, query, found);
  if (found.kind !== "Service") return locatedWorkload(found);
  return { ...(await followService(lookup, found, "")), host: `${query.name}.${query.namespace}` };
}

async function locateTypedHost(lookup: Lookup, host: string): Promise<Located> {
  const { reader, caller } = lookup;
  const alias = findHostAlias(caller, host);
  if (alias !== null) {
    const located = await locateAddress(reader, caller, alias);
    return { ...withFirstSentence(`The pod's hostAliases map ${host} to ${alias}.`, located), host };
  }
  const located = await locateHost(lookup, host);
  const isWorkloadName = located.callee?.kind === "workload" && located.lookup === undefined;
  return isWorkloadName ? located : { ...located, host };
}

/** `example.com` is first tried as the Service example in the namespace com. Few people may read there. */
const publicSuffix = /\.(?:com|org|net|io|co|edu|gov|info|biz|local|example)$/;

/** Only the cluster's DNS can know such a name. `api.svc.example.com` is not one. */
const clusterSuffix = /\.svc(?:\.cluster(?:\.local)?)?\.?$/;

async function locateHost(lookup: Lookup, host: string): Promise<Located> {
  const { reader, caller } = lookup;
  const podAddress = findPodRecord(host);
  if (podAddress !== null) return { ...(await locateAddress(reader, caller, podAddress)), lookup: "cluster" };
  const hasSvcLabel = /\.svc(?:\.|$)/.test(host);
  const isPublic = publicSuffix.test(host) && !hasSvcLabel;
  const names = listServiceNames(caller, host);
  let notHeadless: ServiceName | undefined;
  for (const name of names) {
    const service = await reader.get(services, name.namespace, name.name);
    if (isRefusal(service) && isPublic) continue;
    if (isRefusal(service)) return unreadable(reader, `The Service ${name.namespace}/${name.name}`, service);
    // Only a headless Service has records for its endpoints.
    if (service !== null && (name.hostname === "" || isHeadless(service)))
      return withDomainDoubt(name, await followService(lookup, service, name.hostname));
    if (service !== null) notHeadless ??= name;
  }
  const isQualified = clusterSuffix.test(host);
  // A resolver asks outside the cluster last, and namespaces such as dev and app are top-level domains too.
  const missing = (located: Located): Located => (isQualified ? located : unlessOutside(host, located));
  const lacksSearchDomain = findNameServer(caller).kind === "custom" && names.length === 0 && !host.endsWith(".");
  if (lacksSearchDomain && !isPublic && (isQualified || host.split(".").length <= 2))
    return missing(
      notResolved(`The pod has dnsPolicy None and no search domain that completes ${host} to a Service's name.`),
    );
  if (!host.includes(".")) return locateShortName(lookup, host);
  if (notHeadless !== undefined && !isPublic) return missing(notResolved(noHeadless(notHeadless)));
  const likeliest = names.find(({ hostname }) => hostname === "") ?? names[0];
  if (
    likeliest !== undefined &&
    !isPublic &&
    (isQualified || (await reader.getNamespace(likeliest.namespace)) !== null)
  )
    return missing(
      likeliest.hostname === "" ? await explainMissing(reader, likeliest) : notResolved(noHeadless(likeliest)),
    );
  if (isQualified) return notResolved(`${host} is not the name of a Service: NAME.NAMESPACE.svc.${usualDomain}.`);
  const sentence = `${host.replace(/\.$/, "")} is no Service of this cluster, so it counts as an outside name.`;
  return { callee: { kind: "outside", address: "" }, lookup: "outside", step: step("Name", "yes", sentence) };
}

const notResolved = (sentence: string): Located => ({ callee: null, step: step("Name", "no", sentence) });

const noHeadless = ({ namespace, name }: ServiceName): string =>
  `There is no headless Service ${name} in ${namespace}, and only such a Service gives its pods names.`;

export const isHeadless = (service: KubeObject): boolean => textAt(service, "spec", "clusterIP") === "None";

/** Without a Service of that name, the person may mean a workload or a pod beside the caller. */
async function locateShortName({ reader, caller }: Lookup, name: string): Promise<Located> {
  const namespace = objectNamespace(caller);
  const workload = await findObject(reader, { namespace, resources: podOwners, name });
  if (workload === null || isRefusal(workload)) return explainMissing(reader, { namespace, name });
  const located = withFirstSentence(`There is no Service ${name} in ${namespace}.`, locatedWorkload(workload));
  const message = `A program that connects to the name ${name} fails, because only a Service gives pods a name.`;
  return workload.kind === "Pod" ? located : { ...located, doubts: [{ message }] };
}

function withDomainDoubt({ domain }: ServiceName, located: Located): Located {
  if (domain === usualDomain) return located;
  const message = `The name resolves only if the cluster's domain is ${domain}; usually it is ${usualDomain}.`;
  return { ...located, doubts: [...(located.doubts ?? []), { message }] };
}

async function followService(lookup: Lookup, service: KubeObject, hostname: string): Promise<Located> {
  const name = `${objectNamespace(service)}/${metadataName(service)}`;
  if (textAt(service, "spec", "type") !== "ExternalName") {
    const sentence = isHeadless(service)
      ? `It is the headless Service ${name}, whose name resolves to pod addresses.`
      : `It is the Service ${name}.`;
    return { callee: { kind: "service", service, hostname }, lookup: "cluster", step: step("Name", "yes", sentence) };
  }
  const alias = textAt(service, "spec", "externalName").replace(/\.$/, "");
  const sentence = `The Service ${name} is an alias (ExternalName) of ${alias}.`;
  if (canonicalIp(alias) !== null) return notResolved(`${sentence} DNS takes that as a name, so it does not resolve.`);
  if (lookup.aliases >= maxAliases) return notResolved("The aliases form a loop.");
  // The pod's search domains don't apply to the target of an alias.
  const next = await locateHost({ ...lookup, aliases: lookup.aliases + 1 }, `${alias}.`);
  return { ...(lookup.aliases === 0 ? withFirstSentence(sentence, next) : next), lookup: "cluster" };
}
