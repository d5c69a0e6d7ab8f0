// `npm run release -- TAG`: builds, signs and pushes a release. docs/develop/releases.md describes it.
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { errorMessage } from "../src/core/text/error-message.ts";
import { notesOf } from "./release/changelog.ts";
import { checkCheckout, checkNotReleased, checkPrograms } from "./release/checks.ts";
import { checkBounds, checkFigures, readSaved } from "./release/figures.ts";
import { writeChecksums, writePackageAndChart } from "./release/files.ts";
import { createGitHubRelease } from "./release/github.ts";
import { pushImage, tagImage, writeImageSboms } from "./release/image.ts";
import { repository, run } from "./release/program.ts";
import { provenanceOf } from "./release/provenance.ts";
import { signerFor } from "./release/sign.ts";
import { type Target, targetOf } from "./release/target.ts";

/** All that can be done without a version tag in the registry comes first, so that a run that fails there can be repeated. */
async function release(target: Target): Promise<void> {
  const notes = notesOf(readFileSync(join(repository, "CHANGELOG.md"), "utf8"), target.version);
  const saved = readSaved();
  const refusal =
    checkCheckout(target) ??
    checkFigures(target.tag, saved.runs) ??
    checkBounds(saved) ??
    checkPrograms(target) ??
    checkNotReleased(target);
  if (refusal !== null) throw new Error(refusal);
  const out = join(repository, "release", target.tag);
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });

  // Loaded late, so that a refusal comes at once.
  const { build } = await import("./build.ts");
  await build(join(repository, "dist"), target.commit);
  const image = pushImage(target);
  const sboms = writeImageSboms(target, image, out);
  const files = writePackageAndChart(target, image, out);
  const provenance = provenanceOf(target);
  const signer = signerFor(target.key);
  signer.sign(image, provenance, sboms);
  signer.attestFile(files.package, provenance);
  signer.signFile(writeChecksums(out));

  // The build takes long enough for another run to have released.
  const overtaken = checkNotReleased(target);
  if (overtaken !== null) throw new Error(overtaken);
  const chart = pushChart(target, files.chart);
  signer.sign(chart, provenance, []);
  tagImage(target, image);
  const addresses = `Image: \`${image}\`\n\nChart: \`oci://${chart}\``;
  if (target.isOnGitHub) createGitHubRelease(target, out, `${notes}\n\n${addresses}\n`);
  process.stdout.write(`Released ${target.tag}.\nimage: ${image}\nchart: oci://${chart}\nfiles: ${out}\n`);
}

/** Gives the chart's address by digest. */
function pushChart({ chart }: Target, file: string): string {
  const { stdout, stderr } = run("helm", ["push", file, `oci://${chart.slice(0, chart.lastIndexOf("/"))}`]);
  const digest = /^Digest: (sha256:[0-9a-f]{64})$/m.exec(`${stdout}\n${stderr}`)?.[1];
  if (digest === undefined) throw new Error(`helm push named no digest: ${stdout}${stderr}`);
  return `${chart}@${digest}`;
}

try {
  await release(targetOf(process.argv.slice(2), process.env));
} catch (error) {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exitCode = 1;
}
