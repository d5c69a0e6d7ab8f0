// Signs and verifies checkpoints: the audit log's size and root as a signed note (c2sp.org/tlog-checkpoint).
import { decodeBase64Strict, openNote, type Signer, signNote, type Verifier } from "./note.ts";
import { hashBytes } from "./tree.ts";

export interface Checkpoint {
  /** The log's identity. The signing key has the same name. */
  readonly origin: string;
  readonly size: number;
  readonly root: Buffer;
}

function checkpointText({ origin, size, root }: Checkpoint): string {
  return `${origin}\n${size}\n${root.toString("base64")}\n`;
}

export function signCheckpoint(input: { readonly size: number; readonly root: Buffer }, signer: Signer): string {
  return signNote(checkpointText({ origin: signer.name, ...input }), signer);
}

export type OpenedCheckpoint =
  { readonly kind: "genuine"; readonly checkpoint: Checkpoint } | { readonly kind: "bad"; readonly why: string };

/** Returns the note's checkpoint if it belongs to this log and is signed by its key; otherwise returns the reason. */
export function openCheckpoint(note: string, verifier: Verifier): OpenedCheckpoint {
  const opened = openNote(note, verifier);
  switch (opened.kind) {
    case "malformed":
      return { kind: "bad", why: "it is not a signed note" };
    case "unsigned":
      return { kind: "bad", why: `it is not signed by ${verifier.name}+${verifier.id}` };
    case "bad-signature":
      return { kind: "bad", why: `its signature is not by ${verifier.name}+${verifier.id}` };
    case "signed": {
      const checkpoint = parseCheckpoint(opened.text);
      if (checkpoint === null) return { kind: "bad", why: "its text is not a checkpoint" };
      if (checkpoint.origin !== verifier.name)
        return { kind: "bad", why: `it belongs to another log (${checkpoint.origin})` };
      return { kind: "genuine", checkpoint };
    }
    default:
      return opened satisfies never;
  }
}

/** Extension lines are allowed and ignored. */
function parseCheckpoint(text: string): Checkpoint | null {
  const [origin, size, base64, ...rest] = text.slice(0, -1).split("\n");
  if (origin === undefined || origin === "" || size === undefined || base64 === undefined) return null;
  if (rest.includes("") || !/^(0|[1-9][0-9]{0,15})$/.test(size)) return null;
  const root = decodeBase64Strict(base64);
  if (root === null || root.length !== hashBytes) return null;
  return { origin, size: Number(size), root };
}
