// Reads the annotations and labels of a container image in an OCI registry. Source: the OCI image specification.

import { type Json, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { type ImageVersion, isDigest } from "../../core/ports/chart-repositories.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { download } from "./download.ts";
import { fetchWithAuth, smallRequestLimits } from "./registry.ts";

const accept = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

/** Returns no labels if the image is in another registry or can't be read. */
export async function imageLabels(
  api: JsonApi,
  { repository, version }: ImageVersion,
): Promise<Record<string, string>> {
  // A workload's author chooses the repository and the version, and both become parts of a URL.
  const [, host, path] = /^([^/]+)((?:\/[a-z0-9][a-z0-9._-]*)+)$/.exec(repository) ?? [];
  if (host !== api.base.host || path === undefined || !/^\w[\w.:-]*$/.test(version)) return {};
  const registryUrl = (rest: string): URL => new URL(`/v2${path}/${rest}`, api.base);
  const ask = { ...smallRequestLimits, headers: { accept } };
  const session = await fetchWithAuth(api, registryUrl(`manifests/${version}`), {
    ask,
    scope: `repository:${path.slice(1)}:pull`,
  });
  if (isRefusal(session) || session.answer.refusal !== null) return {};
  const fetchDescriptor = async (folder: string, descriptor: Json | undefined): Promise<Json | undefined> => {
    const digest = textAt(descriptor, "digest");
    if (!isDigest(digest)) return undefined;
    const answer = await download(api, registryUrl(`${folder}/${digest}`), { ...ask, as: session.as });
    return isRefusal(answer) || answer.refusal !== null ? undefined : tryJson(answer.bytes.toString());
  };
  const top = tryJson(session.answer.bytes.toString());
  // An index also lists attestations, under the platform "unknown".
  const platform = listAt(top, "manifests").find((entry) => textAt(entry, "platform", "os") !== "unknown");
  const manifest = platform === undefined ? top : await fetchDescriptor("manifests", platform);
  const config = await fetchDescriptor("blobs", mapAt(manifest, "config"));
  const all = { ...mapAt(config, "config", "Labels"), ...mapAt(manifest, "annotations"), ...mapAt(top, "annotations") };
  return Object.fromEntries(Object.entries(all).map(([key, value]) => [key, textAt(value)]));
}
