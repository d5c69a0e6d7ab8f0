// Prints the image's SBOM: the bundled libraries, the Node that runs this, and Helm. Usage: node deploy/image-sbom.ts HELM_VERSION
import { readFileSync } from "node:fs";
import type { Component, Sbom } from "./sbom.ts";

const [helm = ""] = process.argv.slice(2);
if (!/^v\d+\.\d+\.\d+$/.test(helm)) throw new Error(`Give Helm's version, such as v4.3.1, not "${helm}".`);

const { node } = process.versions;
const programs: readonly Component[] = [
  { type: "application", name: "node", version: node, purl: `pkg:generic/node@${node}` },
  { type: "application", name: "helm", version: helm, purl: `pkg:golang/helm.sh/helm/v4@${helm}` },
];
const bundled = JSON.parse(readFileSync(new URL("../dist/sbom.cdx.json", import.meta.url), "utf8")) as Sbom;
const sbom: Sbom = { ...bundled, components: [...programs, ...bundled.components] };
process.stdout.write(`${JSON.stringify(sbom, null, 2)}\n`);
