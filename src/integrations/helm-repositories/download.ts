// Downloads files of a repository, following redirects, and checks an archive against its digest.

import { createHash } from "node:crypto";
import type { ChartArchive, ChartVersion } from "../../core/ports/chart-repositories.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { FileAnswer, FileRequest, JsonApi } from "../https/json.ts";

export const maxArchiveBytes = 20_000_000;
const maxRedirects = 5;

/** Only the configured host gets the credential, because archives are often in a storage service. */
export async function download(api: JsonApi, address: URL, request: FileRequest): Promise<FileAnswer | Refusal> {
  let url = address;
  for (let step = 0; step <= maxRedirects; step += 1) {
    if (!hasSafeProtocol(api, url)) return api.unreachable("it names an address that does not begin with https");
    const isSameOrigin = url.origin === api.base.origin;
    const answer = await api.file(url, isSameOrigin ? request : { ...request, as: "nobody" });
    if (isRefusal(answer)) return answer;
    // Another host's challenge is dropped, because the token service that it names would get the credential.
    if (answer.location === null) return isSameOrigin ? answer : { ...answer, challenge: "" };
    const next = URL.parse(answer.location, url.href);
    if (next === null) break;
    url = next;
  }
  return api.unreachable("its redirects lead nowhere");
}

export const hasSafeProtocol = (api: JsonApi, { protocol }: URL): boolean =>
  protocol === "https:" || protocol === api.base.protocol;

/** `listed` is "" where an index has no digest. */
export function verifyArchive(
  api: JsonApi,
  { name, version }: ChartVersion,
  { bytes, listed }: { readonly bytes: Uint8Array; readonly listed: string },
): ChartArchive | Refusal {
  const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
  if (listed === "" || digest === `sha256:${listed.toLowerCase().replace(/^sha256:/, "")}`) return { digest, bytes };
  return refuse(
    "target-refuses",
    `The archive of chart ${name} ${version} does not have the digest that ${api.system} lists for it.`,
    "Nothing was done. Tell whoever publishes the chart.",
  );
}
