// Signs with cosign: as the workflow that runs it, or with a key.
import { run } from "./program.ts";

export interface Signer {
  /** An image or a chart, by digest. The registry gets its signature, and the provenance and SBOMs as attestations. */
  sign(address: string, provenance: string, sboms: readonly string[]): void;
  /** Writes `FILE.sigstore.json`. */
  signFile(file: string): void;
  /** Writes `FILE.provenance.sigstore.json`. */
  attestFile(file: string, provenance: string): void;
}

/** With a key, nothing goes to Sigstore's public services: such a release may be private. */
export function signerFor(key: string | null): Signer {
  const signing = key === null ? [] : [`--key=${key}`, "--use-signing-config=false", "--tlog-upload=false"];
  const cosign = (args: readonly string[], input = ""): void =>
    void run("cosign", [...args, "--yes", ...signing], { input });
  const ofProvenance = ["--type=slsaprovenance1", "--predicate=-"];
  return {
    sign(address, provenance, sboms) {
      cosign(["sign", address]);
      cosign(["attest", address, ...ofProvenance], provenance);
      for (const sbom of sboms) cosign(["attest", address, "--type=cyclonedx", `--predicate=${sbom}`]);
    },
    signFile: (file) => cosign(["sign-blob", file, `--bundle=${file}.sigstore.json`]),
    attestFile: (file, provenance) =>
      cosign(["attest-blob", file, ...ofProvenance, `--bundle=${file}.provenance.sigstore.json`], provenance),
  };
}
