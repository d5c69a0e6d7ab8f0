// Prints the image's SBOM: the bundled libraries, the Node that runs this, Helm and Kustomize.
// Usage: node deploy/image-sbom.ts HELM_VERSION KUSTOMIZE_VERSION
import { readFileSync } from "node:fs";
import type { Component, Sbom } from "./sbom.ts";

const [helm = "", kustomize = ""] = process.argv.slice(2);
if (![helm, kustomize].every((version) => /^v\d+\.\d+\.\d+$/.test(version)))
  throw new Error(`Give the versions of Helm and Kustomize, such as v4.3.1 v5.8.1, not "${helm} ${kustomize}".`);

const { node } = process.versions;
const programs: readonly Component[] = [
  { type: "application", name: "node", version: node, purl: `pkg:generic/node@${node}` },
  { type: "application", name: "helm", version: helm, purl: `pkg:golang/helm.sh/helm/v4@${helm}` },
  {
    type: "application",
    name: "kustomize",
    version: kustomize,
    purl: `pkg:golang/sigs.k8s.io/kustomize/kustomize/v5@${kustomize}`,
  },
];
const bundled = JSON.parse(readFileSync(new URL("../dist/sbom.cdx.json", import.meta.url), "utf8")) as Sbom;
const sbom: Sbom = { ...bundled, components: [...programs, ...bundled.components] };
process.stdout.write(`${JSON.stringify(sbom, null, 2)}\n`);
