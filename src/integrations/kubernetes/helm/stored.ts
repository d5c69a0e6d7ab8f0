// Reads the Secrets in which Helm stores revisions.
// Lists ask for metadata only, so a long history costs little.

import { timeSlices, yieldToEventLoop } from "../../../core/async/event-loop.ts";
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import { requestAnnotation } from "../../../core/kube/kube.ts";
import type { RevisionHead } from "../../../core/ports/helm.ts";
import { type ReleaseName, releaseSecretName } from "../../../core/records/helm.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { Api } from "../api.ts";
import { maxReleaseBytes, readHelmRelease, readValuesWithDigits } from "../helm-manifest.ts";
import { continueToken, listPages } from "../pages.ts";

export const requesterAnnotation = "countersign.dev/requester";
const asMetadata = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
const pageSize = 500;
const maxPages = 20;

export const secretsPath = (namespace: string | null): string =>
  namespace === null ? "/api/v1/secrets" : `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets`;

export async function listReleases(api: Api, namespace: string | null): Promise<readonly RevisionHead[] | Refusal> {
  const all = await listRevisionHeads(api, namespace, "status!=superseded");
  if (isRefusal(all)) return all;
  const newest = new Map(all.toReversed().map((head) => [`${head.namespace}/${head.name}`, head]));
  return [...newest].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, head]) => head);
}

export function readHistory(api: Api, { namespace, name }: ReleaseName): Promise<readonly RevisionHead[] | Refusal> {
  return listRevisionHeads(api, namespace, `name=${name}`);
}

async function listRevisionHeads(
  api: Api,
  namespace: string | null,
  selector: string,
): Promise<readonly RevisionHead[] | Refusal> {
  const found: RevisionHead[] = [];
  const query = { labelSelector: `owner=helm,${selector}`, limit: String(pageSize) };
  const pages = listPages((from) => api.get(secretsPath(namespace), { ...query, ...from }, asMetadata), maxPages);
  for await (const body of pages) {
    if (isRefusal(body)) return body;
    found.push(...listAt(body, "items").flatMap(parseRevisionHead));
    if (continueToken(body) === "") return found.sort((a, b) => b.revision - a.revision);
  }
  return refuse(
    "over-limit",
    `There are more than ${pageSize * maxPages} Helm revisions to read on ${api.cluster}.`,
    "Remove old revisions, or name one namespace: `/ops helm list -n NAMESPACE`",
  );
}

function parseRevisionHead(secret: Json): readonly RevisionHead[] {
  const metadata = mapAt(secret, "metadata");
  const name = textAt(metadata, "labels", "name");
  const revision = Number(textAt(metadata, "labels", "version"));
  if (textAt(metadata, "name") !== releaseSecretName(name, revision)) return [];
  const writers = listAt(metadata, "managedFields").toSorted((a, b) =>
    textAt(a, "time").localeCompare(textAt(b, "time")),
  );
  return [
    {
      name,
      revision,
      namespace: textAt(metadata, "namespace"),
      uid: textAt(metadata, "uid"),
      status: textAt(metadata, "labels", "status"),
      createdAt: Date.parse(textAt(metadata, "creationTimestamp")),
      manager: textAt(writers.at(-1), "manager"),
      request: textAt(metadata, "annotations", requestAnnotation),
      requester: textAt(metadata, "annotations", requesterAnnotation),
    },
  ];
}

/** The whole release, secrets included. `configDigits` has the exact digits of the values that JavaScript rounds. */
export async function storedRelease(
  api: Api,
  { namespace, name, revision }: ReleaseName & { readonly revision: number },
): Promise<JsonObject | Refusal> {
  const body = await api.get(`${secretsPath(namespace)}/${encodeURIComponent(releaseSecretName(name, revision))}`);
  if (isRefusal(body)) return body;
  // Right after an answer, a yield resumes in the same turn. From here on, each one lets timers and sockets run.
  await yieldToEventLoop();
  const pause = timeSlices();
  const read = readHelmRelease(textAt(body, "data", "release"));
  await pause();
  const release = read.kind === "json" ? mapAt(read.value) : null;
  // No real release has a `kind`. One that has could be mistaken for a refusal.
  if (release?.name === name && release.namespace === namespace && !("kind" in release)) {
    const isRounded = /[:,[]-?\d{16}/.test(JSON.stringify(mapAt(release, "config")));
    await pause();
    return { ...release, configDigits: isRounded ? readValuesWithDigits(textAt(body, "data", "release")) : {} };
  }
  const problem =
    read.kind === "over-limit" ? read.problem : `is missing, damaged or larger than ${maxReleaseBytes / 1e6} MB`;
  return refuse(
    "no-such-revision",
    `Revision ${revision} of Helm release ${name} ${problem}.`,
    `Other revisions: \`/ops helm history ${name} -n ${namespace} --cluster ${api.cluster}\``,
  );
}
