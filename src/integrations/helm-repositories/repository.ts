// Gets a chart from a repository with an `index.yaml`.

import type { ChartArchive, ChartVersion } from "../../core/ports/chart-repositories.ts";
import type { Manifests } from "../../core/ports/manifests.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { download, maxArchiveBytes, verifyArchive } from "./download.ts";
import { findEntry, findVersions, isIndex } from "./index-entry.ts";

const maxIndexBytes = 64_000_000;
const badIndexMessage = "its index.yaml is not understood";

const indexUrl = ({ base }: JsonApi): URL => new URL(`${base.href.replace(/\/+$/, "")}/index.yaml`);

/** Reads only the start: an index can have tens of megabytes. */
export async function examine(api: JsonApi): Promise<Refusal | null> {
  const firstBytesRequest = { maxBytes: 100_000, timeoutMs: 8_000, headers: { range: "bytes=0-65535" } };
  const answer = await download(api, indexUrl(api), firstBytesRequest);
  if (isRefusal(answer)) return answer.cause === "answer-too-large" ? null : answer;
  if (answer.status === 404) return api.message("it has no index.yaml; the url of a registry begins with oci://");
  return answer.refusal ?? (isIndex(answer.bytes.toString()) ? null : api.unreachable(badIndexMessage, "wrong-api"));
}

async function readIndex(api: JsonApi): Promise<string | Refusal> {
  const index = await download(api, indexUrl(api), { maxBytes: maxIndexBytes });
  return isRefusal(index) ? index : (index.refusal ?? index.bytes.toString());
}

export async function listVersions(
  api: JsonApi,
  name: string,
  manifests: Manifests,
): Promise<readonly string[] | Refusal> {
  const index = await readIndex(api);
  if (isRefusal(index)) return index;
  const versions = await findVersions(index, name, manifests);
  return versions === "unreadable" ? api.unreachable(badIndexMessage, "wrong-api") : versions;
}

export async function fetchChart(
  api: JsonApi,
  chart: ChartVersion,
  manifests: Manifests,
): Promise<ChartArchive | null | Refusal> {
  const index = await readIndex(api);
  if (isRefusal(index)) return index;
  const entry = await findEntry(index, chart, manifests);
  if (entry === null) return null;
  const url = entry === "unreadable" ? null : URL.parse(entry.url, indexUrl(api).href);
  if (entry === "unreadable" || url === null) return api.unreachable(badIndexMessage, "wrong-api");
  if (url.protocol === "oci:")
    return api.message(`its index has ${chart.name} in an OCI registry; configure that registry in its place`);
  const file = await download(api, url, { maxBytes: maxArchiveBytes });
  if (isRefusal(file)) return file;
  return file.refusal ?? verifyArchive(api, chart, { bytes: file.bytes, listed: entry.digest });
}
