// Writes the files of a release: the package and the chart, which name the image by digest, an SBOM, and checksums.
import { createHash } from "node:crypto";
import { copyFileSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { type BuildInfo, buildInfoName } from "../../src/app/version.ts";
import { pack } from "../package.ts";
import { repository, run } from "./program.ts";
import type { Target } from "./target.ts";

const chartFolder = "deploy/helm/countersign";

export interface Files {
  readonly package: string;
  readonly chart: string;
}

export function writePackageAndChart(target: Target, image: string, out: string): Files {
  const chart = join(out, `countersign-chart-${target.version}.tgz`);
  const name = pack(repository, ["--pack-destination", out], (copy) => {
    stamp(copy, target, image);
    run("helm", ["package", join(copy, chartFolder), "--destination", out]);
    // Helm and npm give their files the same name.
    renameSync(join(out, `countersign-${target.version}.tgz`), chart);
  });
  copyFileSync(join(repository, "dist", "sbom.cdx.json"), join(out, `countersign-${target.version}.cdx.json`));
  return { package: join(out, name), chart };
}

/** Only the packed copy changes. The sources name no repository, so a fork has nothing to edit. */
function stamp(copy: string, { commit, source, chart }: Target, image: string): void {
  const rewrite = (file: string, change: (text: string) => string): void => {
    const before = readFileSync(join(copy, file), "utf8");
    if (change(before) === before) throw new Error(`${file} has no place for the release's addresses.`);
    writeFileSync(join(copy, file), change(before));
  };
  const json = (value: object): string => `${JSON.stringify(value, null, 2)}\n`;
  const built: BuildInfo = { commit, release: { image, chart: `oci://${chart}` } };
  rewrite(`dist/${buildInfoName}`, () => json(built));
  rewrite("package.json", (text) =>
    json({ ...JSON.parse(text), repository: { type: "git", url: `git+${source}.git` } }),
  );
  rewrite("deploy/reaper.yaml", (text) => text.replace(/^( +image:) \S*countersign:.*$/m, `$1 ${image}`));
  // Not in the values: `helm upgrade --reuse-values` would keep the old digest, and it would override a user's own tag.
  rewrite(`${chartFolder}/Chart.yaml`, (text) => {
    const { annotations, ...described } = parse(text) as { readonly annotations?: object };
    return stringify({
      ...described,
      sources: [source],
      annotations: { ...annotations, "countersign.dev/image": image },
    });
  });
}

/** Of every file in the folder, as `sha256sum --check` reads them. Gives the path. */
export function writeChecksums(out: string): string {
  const hashOf = (name: string): string =>
    createHash("sha256")
      .update(readFileSync(join(out, name)))
      .digest("hex");
  const lines = readdirSync(out)
    .toSorted()
    .map((name) => `${hashOf(name)}  ${name}\n`);
  writeFileSync(join(out, "SHA256SUMS"), lines.join(""));
  return join(out, "SHA256SUMS");
}
