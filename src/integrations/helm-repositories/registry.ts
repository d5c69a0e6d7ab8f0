// Gets a chart from an OCI registry. Sources: the OCI distribution specification, and helm pkg/registry.

import { listAt, textAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { type ChartArchive, type ChartVersion, isDigest } from "../../core/ports/chart-repositories.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import type { FileAnswer, FileRequest, JsonApi } from "../https/json.ts";
import { download, hasSafeProtocol, maxArchiveBytes, verifyArchive } from "./download.ts";

const chartLayers = ["application/vnd.cncf.helm.chart.content.v1.tar+gzip", "application/tar+gzip"];
export const smallRequestLimits = { maxBytes: 1_000_000, timeoutMs: 8_000 };

export async function examine(api: JsonApi): Promise<Refusal | null> {
  const session = await fetchWithAuth(api, new URL("/v2/", api.base), { ask: smallRequestLimits, scope: null });
  if (isRefusal(session)) return session;
  // Some registries give no token without a chart to pull.
  return session.isHidden ? null : session.answer.refusal;
}

const chartPath = ({ base }: JsonApi, name: string): string =>
  [...base.pathname.split("/").filter((part) => part !== ""), name].join("/");

const maxTagPages = 50;

/** A registry may send fewer tags than it is asked for, so only a page without a new one is the end. */
export async function listVersions(api: JsonApi, name: string): Promise<readonly string[] | Refusal> {
  const path = chartPath(api, name);
  const url = new URL(`/v2/${path}/tags/list?n=1000`, api.base);
  const tags = new Set<string>();

  for (let page = 0; page < maxTagPages; page++) {
    const session = await fetchWithAuth(api, url, { ask: smallRequestLimits, scope: `repository:${path}:pull` });
    if (isRefusal(session)) return session;
    const { answer, isHidden } = session;
    const isMissing = answer.status === 404 || isHidden;
    if (!isMissing && answer.refusal !== null) return answer.refusal;

    const listed = isMissing ? [] : listAt(tryJson(answer.bytes.toString()), "tags").map(String);
    if (listed.every((tag) => tags.has(tag))) return [...tags].map((tag) => tag.replaceAll("_", "+"));
    for (const tag of listed) tags.add(tag);
    url.searchParams.set("last", listed.at(-1) ?? "");
  }
  return api.message(`it has too many versions of ${name} to list; name one with --version`);
}

export async function fetchChart(api: JsonApi, chart: ChartVersion): Promise<ChartArchive | null | Refusal> {
  const path = chartPath(api, chart.name);
  const registryUrl = (rest: string): URL => new URL(`/v2/${path}/${rest}`, api.base);
  // A tag can't hold a plus sign.
  const session = await fetchWithAuth(api, registryUrl(`manifests/${chart.version.replaceAll("+", "_")}`), {
    ask: { ...smallRequestLimits, headers: { accept: "application/vnd.oci.image.manifest.v1+json" } },
    scope: `repository:${path}:pull`,
  });
  if (isRefusal(session)) return session;
  const { answer, as, isHidden } = session;
  if (answer.status === 404 || isHidden) return null;
  if (answer.refusal !== null) return answer.refusal;
  const manifest = verifyArchive(api, chart, {
    bytes: answer.bytes,
    listed: isDigest(chart.version) ? chart.version : "",
  });
  if (isRefusal(manifest)) return manifest;
  const [layer, ...others] = listAt(tryJson(answer.bytes.toString()), "layers").filter((entry) =>
    chartLayers.includes(textAt(entry, "mediaType")),
  );
  const listed = textAt(layer, "digest");
  if (others.length > 0 || !isDigest(listed)) return api.message(`${chart.name}:${chart.version} is not a Helm chart`);
  const blob = await download(api, registryUrl(`blobs/${listed}`), { maxBytes: maxArchiveBytes, as });
  if (isRefusal(blob)) return blob;
  return blob.refusal ?? verifyArchive(api, chart, { bytes: blob.bytes, listed });
}

interface AuthenticatedAnswer {
  readonly answer: FileAnswer;
  /** The credential for further calls about the same chart. */
  readonly as: NonNullable<FileRequest["as"]>;
  /** The registry authenticated the caller and denied access. Many registries answer so for a name that does not exist. */
  readonly isHidden: boolean;
}

/** The first call has no credential, so that the registry says which kind it wants. */
export async function fetchWithAuth(
  api: JsonApi,
  url: URL,
  { ask, scope }: { readonly ask: FileRequest; readonly scope: string | null },
): Promise<AuthenticatedAnswer | Refusal> {
  const call = async (as: AuthenticatedAnswer["as"]): Promise<AuthenticatedAnswer | Refusal> => {
    const answer = await download(api, url, { ...ask, as });
    if (isRefusal(answer)) return answer;
    return { answer, as, isHidden: typeof as === "object" && [401, 403].includes(answer.status) };
  };
  const first = await call({ token: null });
  if (isRefusal(first) || first.answer.refusal === null) return first;
  const realm = parseRealm(first.answer.challenge, scope);
  if (realm === null) return call("bot");
  if (!hasSafeProtocol(api, realm)) return api.unreachable("its token service does not use https");
  const issued = await api.file(realm, smallRequestLimits);
  if (isRefusal(issued)) return issued;
  if (issued.status === 403) return first;
  const body = tryJson(issued.bytes.toString());
  const token = textAt(body, "token") || textAt(body, "access_token");
  // A configured token may be one for the registry itself.
  return issued.refusal === null && /^[!-~]+$/.test(token) ? call({ token }) : call("bot");
}

/** The address that issues tokens, from a `WWW-Authenticate` header. */
function parseRealm(challenge: string, scope: string | null): URL | null {
  const param = (name: string): string => new RegExp(`\\b${name}="([^"]*)"`, "i").exec(challenge)?.[1] ?? "";
  const realm = /^Bearer /i.test(challenge) ? URL.parse(param("realm")) : null;
  if (param("service") !== "") realm?.searchParams.set("service", param("service"));
  if (scope !== null) realm?.searchParams.set("scope", scope);
  return realm;
}
