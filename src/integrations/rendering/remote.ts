// Downloads a kustomization's remote resource or base, so that kustomize itself never calls out and needs no git.
import { unescape as percentDecoded } from "node:querystring";
import { call } from "../https/get.ts";
import { joinInside } from "./files.ts";
import { cannotRender, unsupported } from "./refused.ts";

export interface RemoteAddress {
  /** The first URL that exists is used. */
  readonly urls: readonly string[];
  /** The folder within a repository's archive, or null for a single file. */
  readonly folder: string | null;
}

const maxBytes = 30_000_000;
const maxRedirects = 5;

export function allowedUrl(address: string, allowed: readonly string[]): URL {
  const normalized = address.replace(/^git::/, "").replace(/^github\.com\//, "https://$&");
  if (!isAllowed(normalized, allowed))
    throw cannotRender(
      `it loads ${address}, which is not among the repository's allowedRemotes`,
      "The bot's admin can allow that address: see docs/use/delivery/rendering.md.",
    );
  const url = URL.parse(normalized);
  if (url === null || !/^https?:$/.test(url.protocol)) throw unsupported(`${address}, which is no address of https`);
  return url;
}

/** Splits an address as kustomize does: internal/git/repospec.go. */
export function allowedAddress(address: string, allowed: readonly string[]): RemoteAddress {
  const url = allowedUrl(address, allowed);
  if (/\.(?:ya?ml|json)$/.test(url.pathname)) return { urls: [url.href], folder: null };
  const [, repository, folder = ""] =
    /^(\/.+?)(?:\.git(?:\/|$)|\/\/)(.*)$/.exec(url.pathname) ?? /^(\/[^/]+\/[^/]+)(.*)$/.exec(url.pathname) ?? [];
  const ref = url.searchParams.get("ref") ?? url.searchParams.get("version") ?? "HEAD";
  if (repository === undefined || !/^\w[\w./+-]*$/.test(ref) || ref.includes(".."))
    throw unsupported(`the address ${address}`);
  const repositoryUrl = `${url.origin}${repository}`;
  // The first URL is for GitHub, Gitea and Forgejo, and the second for GitLab.
  return {
    urls: [`${repositoryUrl}/archive/${ref}.tar.gz`, `${repositoryUrl}/-/archive/${ref}/base.tar.gz`],
    folder: joinInside(".", `./${percentDecoded(folder)}`),
  };
}

/** A prefix must end at a whole path segment, so `…/acme` does not allow `…/acme-other`. */
function isAllowed(address: string, allowed: readonly string[]): boolean {
  if (/[\\\s\p{Cc}]|\/\.\.|%(?:2e|2f|5c)/iu.test(address)) return false;
  const endsAtSegment = (start: string): boolean =>
    start.endsWith("/") || /^(?:$|[/?]|\.git(?:$|[/?]))/.test(address.slice(start.length));
  return allowed.some((start) => start !== "" && address.startsWith(start) && endsAtSegment(start));
}

/** It sends no credential. Hosts redirect to their storage, which must be public unless it is allowed too. */
export async function download({ urls }: RemoteAddress, allowed: readonly string[]): Promise<Buffer> {
  let why = "";
  for (const first of urls) {
    let url = URL.parse(first);
    for (let step = 0; url !== null && step <= maxRedirects; step += 1) {
      const from: URL = url;
      const received: { bytes?: Buffer; location?: string } = {};
      const answer = await call(from, {
        method: "GET",
        headers: {},
        maxBytes,
        timeoutMs: 60_000,
        privateAddresses: step === 0 || isAllowed(from.href, allowed),
        onBytes: (bytes) => Object.assign(received, { bytes }),
        onRedirect: (location) => Object.assign(received, { location }),
      });
      if (answer.kind === "answer" && answer.status === 200 && received.bytes !== undefined) return received.bytes;
      if (first === urls[0]) why = answer.kind === "answer" ? `it answered with status ${answer.status}` : answer.why;
      url = received.location === undefined ? null : URL.parse(received.location, from.href);
    }
  }
  throw cannotRender(
    `${urls[0]} can't be downloaded: ${why}`,
    "Send the command again, or make this change in Git by hand.",
  );
}
