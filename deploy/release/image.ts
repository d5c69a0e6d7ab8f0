// Builds the image for each platform, lists what is in it, and tags it.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "./program.ts";
import type { Target } from "./target.ts";

const architectures = ["amd64", "arm64"];

interface Index {
  readonly manifests?: readonly { readonly digest: string; readonly platform?: { readonly architecture: string } }[];
}

/** Pushes it without a tag, and gives its address by digest. */
export function pushImage({ image, source, commit, version }: Target): string {
  const scratch = mkdtempSync(join(tmpdir(), "countersign-release-"));
  const metadata = join(scratch, "metadata.json");
  const labels = Object.entries({ source, revision: commit, version });
  const flags = [
    "--file=deploy/Dockerfile",
    `--platform=${architectures.map((name) => `linux/${name}`).join(",")}`,
    `--build-arg=COMMIT=${commit}`,
    ...labels.map(([name, value]) => `--label=org.opencontainers.image.${name}=${value}`),
    "--pull",
    // BuildKit's own record, which names the base images by digest.
    "--provenance=mode=max",
    `--output=type=image,name=${image},push=true,push-by-digest=true,name-canonical=true`,
    `--metadata-file=${metadata}`,
  ];
  try {
    run("docker", ["buildx", "build", ...flags, "."], { stdio: "inherit" });
    const digest = (JSON.parse(readFileSync(metadata, "utf8")) as Record<string, unknown>)["containerimage.digest"];
    if (typeof digest !== "string") throw new Error("docker buildx build named no digest.");
    return `${image}@${digest}`;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Of what the registry holds, one for each platform. Gives their paths. */
export function writeImageSboms({ image, version }: Target, pushed: string, out: string): readonly string[] {
  const index = JSON.parse(run("docker", ["buildx", "imagetools", "inspect", "--raw", pushed]).stdout) as Index;
  return architectures.map((architecture) => {
    const digest = index.manifests?.find(({ platform }) => platform?.architecture === architecture)?.digest;
    if (digest === undefined) throw new Error(`${pushed} has no image for ${architecture}.`);
    const file = join(out, `countersign-image-${version}-${architecture}.cdx.json`);
    const flags = [
      `--platform=linux/${architecture}`,
      // syft can't see libraries in a bundle. It takes them from the list that the image carries.
      "--select-catalogers=+sbom-cataloger",
      `--output=cyclonedx-json=${file}`,
    ];
    run("syft", ["scan", `registry:${image}@${digest}`, ...flags]);
    return file;
  });
}

/** Throws unless the tag then names the digest that was signed. */
export function tagImage({ image, version }: Target, pushed: string): void {
  const tagged = `${image}:${version}`;
  run("docker", ["buildx", "imagetools", "create", "--tag", tagged, pushed]);
  const { stdout } = run("docker", ["buildx", "imagetools", "inspect", "--format={{json .Manifest}}", tagged]);
  const { digest } = JSON.parse(stdout) as { readonly digest: string };
  if (pushed !== `${image}@${digest}`) throw new Error(`${tagged} is ${digest}, but ${pushed} was signed.`);
}
