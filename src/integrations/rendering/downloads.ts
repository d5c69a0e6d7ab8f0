// Downloads charts from the configured chart repositories, and the remote bases that a repository's settings allow.
import type { ChartRepository, ChartVersion } from "../../core/ports/chart-repositories.ts";
import { isChartName } from "../../core/ports/chart-repositories.ts";
import { chartSystem } from "../../core/ports/chart-system.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { Manifests } from "../../core/ports/manifests.ts";
import { listFiles } from "../kubernetes/helm/archive.ts";
import { makeCache } from "./cache.ts";
import { createFiles, type Files, memoryStorage } from "./files.ts";
import { cannotRender, orThrow } from "./refused.ts";
import { allowedAddress, allowedUrl, download } from "./remote.ts";

interface ChartLocation extends ChartVersion {
  /** The URL of the chart's repository, or the path above the chart in a registry. */
  readonly url: string;
}

type Remote =
  | { readonly kind: "file"; readonly data: Buffer }
  | { readonly kind: "base"; readonly archive: string; readonly files: Files; readonly folder: string };

export interface Downloads {
  chart(chart: ChartLocation, cluster: string): Promise<Buffer>;
  remote(address: string, allowed: readonly string[]): Promise<Remote>;
  /** For an address that can only be a file, whatever its name: a patch, a schema, a values file. */
  file(address: string, allowed: readonly string[]): Promise<Buffer>;
}

export interface DownloadParts {
  readonly clock: Pick<Clock, "now">;
  readonly chartRepositories: (cluster: string) => readonly ChartRepository[];
}

/** One plan renders an app several times. The check before a commit must see what was published since. */
const cacheMs = 30_000;
const maxKept = 8;

/** Argo CD writes a registry without `oci://`. */
const withoutScheme = (url: string): string => url.replace(/^oci:\/\//, "").replace(/\/+$/, "");

/** In an index, Helm takes v1.2.3 for 1.2.3, and the other way round. */
const otherSpelling = (version: string): string => (version.startsWith("v") ? version.slice(1) : `v${version}`);

export function openDownloads({ clock, chartRepositories }: DownloadParts, manifests: Manifests): Downloads {
  const cache = makeCache<Buffer>(maxKept);
  const cached = (key: string, load: () => Promise<Buffer>) =>
    cache(`${Math.floor(clock.now() / cacheMs)} ${key}`, load);
  return {
    async chart({ url, name, version }, cluster) {
      const repository = chartRepositories(cluster).find(
        (candidate) => withoutScheme(candidate.url ?? "") === withoutScheme(url) && candidate.offers(name),
      );
      if (repository === undefined || url === "" || !isChartName(name))
        throw cannotRender(
          `no configured chart repository offers ${name} from ${url}`,
          `The bot's admin must add it to ${chartSystem} in the configuration: see docs/use/delivery/helm.md.`,
        );
      return cached(`${url} ${name} ${version}`, async () => {
        const fetch = async (listed: string) => orThrow(await repository.fetch({ name, version: listed }, manifests));
        const isIndexed = /^https?:/.test(repository.url ?? "");
        const archive = (await fetch(version)) ?? (isIndexed ? await fetch(otherSpelling(version)) : null);
        if (archive === null)
          throw cannotRender(`Helm repository ${repository.name} has no version ${version} of chart ${name}`);
        return Buffer.from(archive.bytes);
      });
    },
    async file(text, allowed) {
      const { href } = allowedUrl(text, allowed);
      return cached(href, () => download({ urls: [href], folder: null }, allowed));
    },
    async remote(text, allowed) {
      const address = allowedAddress(text, allowed);
      const archive = address.urls.join(" ");
      const data = await cached(archive, () => download(address, allowed));
      if (address.folder === null) return { kind: "file", data };
      return { kind: "base", archive, files: await unpack(data, text), folder: address.folder };
    },
  };
}

/** Unpacks an archive without its top folder. Archives inside it stay packed. */
export async function unpack(archive: Buffer, title: string): Promise<Files> {
  const files = await listFiles(archive);
  if (files === null) throw cannotRender(`${title} is no archive of plain files, or is too large`);
  const outerFiles = files.filter(({ name }) => !/\/charts\/[^/]+\.tgz\//.test(name));
  return createFiles(
    memoryStorage(new Map(outerFiles.map(({ name, data }) => [name.slice(name.indexOf("/") + 1), data]))),
  );
}
