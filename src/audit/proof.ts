// Writes and checks proofs that a record is in the audit log (c2sp.org/tlog-proof).
// Checking needs only the record, the proof and the public key.
import { openCheckpoint } from "./checkpoint.ts";
import { decodeBase64Strict, type Verifier } from "./note.ts";
import { hashBytes, leafHash, type MerkleTree } from "./tree.ts";
import { verifyInclusion } from "./tree-verify.ts";

const header = "c2sp.org/tlog-proof@v1";

/** `note` is the signed checkpoint, verbatim, and `size` is the tree size that it states. */
export function tlogProof(
  tree: MerkleTree,
  input: { readonly index: number; readonly size: number; readonly note: string },
): string {
  const hashes = tree.inclusionProof(input.index, input.size).map((hash) => `${hash.toString("base64")}\n`);
  return `${header}\nindex ${input.index}\n${hashes.join("")}\n${input.note}`;
}

export type CheckedProof =
  | { readonly kind: "proved"; readonly index: number; readonly size: number }
  | { readonly kind: "not-proved"; readonly why: string };

/** Whether the proof shows that the line (an exported record, without its newline) is in the log. */
export function checkTlogProof(proof: string, line: string, verifier: Verifier): CheckedProof {
  const parsed = parseProof(proof);
  if (parsed === null) return { kind: "not-proved", why: "the file is not a proof (tlog-proof)" };
  const opened = openCheckpoint(parsed.note, verifier);
  if (opened.kind === "bad") return { kind: "not-proved", why: `the proof's checkpoint is invalid: ${opened.why}` };
  const { size, root } = opened.checkpoint;
  const { index, hashes } = parsed;
  if (verifyInclusion({ leaf: leafHash(line), index, size, proof: hashes, root })) {
    return { kind: "proved", index, size };
  }
  return { kind: "not-proved", why: `the entry is not number ${index} of the log's first ${size}` };
}

interface ParsedProof {
  readonly index: number;
  readonly hashes: readonly Buffer[];
  readonly note: string;
}

function parseProof(proof: string): ParsedProof | null {
  const end = proof.indexOf("\n\n");
  if (end < 0) return null;
  const [first, ...lines] = proof.slice(0, end).split("\n");
  if (first !== header) return null;
  // Extra data is not authenticated, so it is ignored.
  if (lines[0]?.startsWith("extra ") === true) lines.shift();
  const index = /^index (0|[1-9][0-9]{0,15})$/.exec(lines.shift() ?? "")?.[1];
  const hashes = lines.map(decodeBase64Strict);
  if (index === undefined || !hashes.every((hash) => hash !== null && hash.length === hashBytes)) return null;
  return { index: Number(index), hashes: hashes.filter((hash) => hash !== null), note: proof.slice(end + 2) };
}
