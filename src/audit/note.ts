// Signs and verifies notes with Ed25519 (c2sp.org/signed-note), and parses their verifier keys.
import { createPublicKey, hash, type KeyObject, sign, verify } from "node:crypto";

/** The name and public key of a vkey, `NAME+ID+KEY`. */
export interface Verifier {
  readonly name: string;
  /** Eight hex digits. */
  readonly id: string;
  readonly publicKey: KeyObject;
}

export interface Signer extends Verifier {
  readonly privateKey: KeyObject;
}

/** The specification's signature type for Ed25519. */
const ed25519 = 0x01;
/** The DER prefix of an Ed25519 SubjectPublicKeyInfo (RFC 8410); the 32 bytes of the key follow. */
const spkiPrefix = Buffer.from("302a300506032b6570032100", "hex");
const keyBytes = 32;
const signatureBytes = 64;
const maxSignatures = 32;

/** A key name is not empty and has no spaces or plus signs. */
export function isKeyName(name: string): boolean {
  return name !== "" && !/[\s\p{White_Space}+\p{Cc}]/u.test(name);
}

export function createVerifier(name: string, publicKey: KeyObject): Verifier {
  return { name, id: computeKeyId(name, rawPublicKey(publicKey)).toString("hex"), publicKey };
}

/** The line that verifiers are configured with, as Go's `note` package and others write it. */
export function formatVkey(verifier: Verifier): string {
  const key = Buffer.concat([Buffer.of(ed25519), rawPublicKey(verifier.publicKey)]);
  return `${verifier.name}+${verifier.id}+${key.toString("base64")}`;
}

/** Returns null if the text is not an Ed25519 vkey, or its id does not match its key. */
export function parseVkey(text: string): Verifier | null {
  const [name, id, ...rest] = text.trim().split("+");
  const key = decodeBase64Strict(rest.join("+"));
  if (name === undefined || id === undefined || key === null || !isKeyName(name)) return null;
  if (key.length !== 1 + keyBytes || key[0] !== ed25519) return null;
  const raw = key.subarray(1);
  if (computeKeyId(name, raw).toString("hex") !== id) return null;
  const publicKey = createPublicKey({ key: Buffer.concat([spkiPrefix, raw]), format: "der", type: "spki" });
  return { name, id, publicKey };
}

/** Appends one signature to the text, which must end in a newline. */
export function signNote(text: string, signer: Signer): string {
  const signature = sign(null, Buffer.from(text), signer.privateKey);
  const bytes = Buffer.concat([Buffer.from(signer.id, "hex"), signature]);
  return `${text}\n— ${signer.name} ${bytes.toString("base64")}\n`;
}

export type OpenedNote =
  | { readonly kind: "signed"; readonly text: string }
  /** malformed: not a note; unsigned: no signature names this key; bad-signature: a signature names it but is invalid. */
  | { readonly kind: "malformed" | "unsigned" | "bad-signature" };

/** Returns the text of a note that the key signed. Signatures of other keys are ignored, as the specification requires. */
export function openNote(note: string, verifier: Verifier): OpenedNote {
  const end = note.lastIndexOf("\n\n");
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the specification forbids all but newlines
  if (end < 0 || !note.endsWith("\n") || /[\u0000-\u0009\u000b-\u001f]/.test(note)) return { kind: "malformed" };
  const text = note.slice(0, end + 1);
  const lines = note.slice(end + 2, -1).split("\n");
  if (lines.length > maxSignatures) return { kind: "malformed" };
  let signed = false;
  for (const line of lines) {
    const signature = parseSignature(line);
    if (signature === null) return { kind: "malformed" };
    if (signature.name !== verifier.name || signature.id !== verifier.id) continue;
    const isValid =
      signature.bytes.length === signatureBytes && verify(null, Buffer.from(text), verifier.publicKey, signature.bytes);
    if (!isValid) return { kind: "bad-signature" };
    signed = true;
  }
  return signed ? { kind: "signed", text } : { kind: "unsigned" };
}

function parseSignature(line: string): { readonly name: string; readonly id: string; readonly bytes: Buffer } | null {
  const [dash, name, base64, ...rest] = line.split(" ");
  if (dash !== "—" || name === undefined || !isKeyName(name) || base64 === undefined || rest.length > 0) return null;
  const bytes = decodeBase64Strict(base64);
  if (bytes === null || bytes.length < 5) return null;
  return { name, id: bytes.subarray(0, 4).toString("hex"), bytes: bytes.subarray(4) };
}

function computeKeyId(name: string, raw: Uint8Array): Buffer {
  return hash("sha256", Buffer.concat([Buffer.from(`${name}\n`), Buffer.of(ed25519), raw]), "buffer").subarray(0, 4);
}

function rawPublicKey(publicKey: KeyObject): Buffer {
  return publicKey.export({ format: "der", type: "spki" }).subarray(spkiPrefix.length);
}

/** Decodes standard base64 strictly: returns null unless it re-encodes to the same text. Node's decoder accepts anything. */
export function decodeBase64Strict(base64: string): Buffer | null {
  const bytes = Buffer.from(base64, "base64");
  return bytes.toString("base64") === base64 ? bytes : null;
}
