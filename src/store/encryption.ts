// Encrypts the secret parts of a sensitive request, and erases them once it has ended and no follow-up is due.
import { createCipheriv, createDecipheriv } from "node:crypto";
import { free, toText } from "../core/free-buffer.ts";
import type { RandomBytes } from "../core/ids.ts";
import type { Json } from "../core/json/json.ts";
import type { PreviewedChange, RedactedChange } from "../core/records/object-change.ts";
import type { EffectChange, Invocation, PlannedChange, Undo } from "../core/records/plan.ts";
import { awaitsFollowUp, isOver, type Request } from "../core/records/request.ts";
import { type Learned, takeLearned, withLearned } from "./learned.ts";

/** The data that is removed from the request's JSON if its plan is sensitive. */
interface Secrets {
  readonly invocation: Invocation;
  readonly undo: Undo;
  readonly followUp: Invocation | null;
  /** One per change of the plan, in order; null for changes of settings. */
  readonly changes: readonly (ObjectSecrets | EffectSecrets | null)[];
  readonly learned?: Learned | undefined;
}

interface ObjectSecrets extends RedactedChange {
  readonly body: Json;
  readonly shown?: RedactedChange;
}

type EffectSecrets = Pick<EffectChange, "input" | "before" | "unshown">;

export interface EncryptedRequest {
  readonly body: Request;
  /** `as-stored`: a value that could not be decrypted stays as it is, in case its key is restored. */
  readonly secret: { readonly sealed: string } | "as-stored" | null;
}

export interface Encryptor {
  readonly key: Uint8Array;
  readonly random: RandomBytes;
}

/**
 * Splits a request into its clear part and the encrypted rest (null if nothing is secret). After its end, the manifest,
 * the calls' bodies and all Secret objects are erased. What the card showed of other objects stays, as history.
 */
export function encryptRequest(whole: Request, encryptor: Encryptor): EncryptedRequest {
  // Until it runs, only a sensitive plan has secrets.
  if (!whole.plan.sensitive && whole.execution === null) return { body: whole, secret: null };

  const { request, learned } = takeLearned(whole);
  const isErased = isOver(request) && !awaitsFollowUp(request);
  if (request.isUnreadable === true)
    return { body: withoutUnreadableFlag(request), secret: isErased ? null : "as-stored" };
  if (!request.plan.sensitive && learned === undefined) return { body: request, secret: null };

  const secrets: Secrets = {
    invocation: request.invocation,
    undo: request.plan.undo,
    followUp: request.plan.followUp,
    changes: request.plan.changes.map(secretValues),
    learned,
  };
  const seal = () => ({ sealed: encrypt(request.id, JSON.stringify(secrets), encryptor) });
  // The plan's values are sealed too, because a replica of an earlier release expects them in every secret.
  if (!request.plan.sensitive) return { body: request, secret: seal() };

  const plan = withoutValues(request.plan, isErased ? isSecret : () => true);
  // Offered undos have values that the card shows, and are encrypted for as long as those are.
  const undo = !isErased && "offers" in plan.undo ? { ...plan.undo, offers: [] } : plan.undo;
  const body = { ...request, invocation: withoutArgs(request.invocation), plan: { ...plan, undo } };
  return { body, secret: isErased ? null : seal() };
}

/** Restores the whole request. Erased values come back empty. So do undecryptable ones, and `isUnreadable` is set. */
export function decryptRequest(body: Request, secret: string | null, key: Uint8Array): Request {
  if (secret === null) return body;
  const text = decrypt(body.id, secret, key);
  if (text === null) return { ...body, isUnreadable: true };
  const secrets = JSON.parse(text) as Secrets;
  const { undo, followUp } = secrets;
  const changes = body.plan.changes.map((change, index): PlannedChange => {
    const values = secrets.changes[index] ?? null;
    return values === null ? change : withValues(change, values);
  });
  const request = { ...body, invocation: secrets.invocation, plan: { ...body.plan, undo, followUp, changes } };
  return withLearned(request, secrets.learned);
}

function secretValues(change: PlannedChange): Secrets["changes"][number] {
  switch (change.kind) {
    case "object":
      return { body: change.call.body, before: change.before, after: change.after, ...pickShown(change) };
    case "effect":
      return { input: change.input, before: change.before, ...(change.unshown && { unshown: change.unshown }) };
    case "release":
    case "commit":
    case "setting":
    case "procedure":
      return null;
  }
}

function withValues(change: PlannedChange, values: ObjectSecrets | EffectSecrets): PlannedChange {
  if (change.kind === "effect" && "input" in values) return { ...change, ...values };
  if (change.kind !== "object" || !("body" in values)) return change;
  const { body, before, after } = values;
  return { ...change, call: { ...change.call, body }, before, after, ...pickShown(values) };
}

function withoutUnreadableFlag({ isUnreadable: _, ...request }: Request): Request {
  return request;
}

function withoutArgs(invocation: Invocation): Invocation {
  return { ...invocation, args: {} };
}

function pickShown({ shown }: { readonly shown?: RedactedChange }): { readonly shown?: RedactedChange } {
  return shown === undefined ? {} : { shown };
}

function isSecret(change: PreviewedChange): boolean {
  const { kind, group } = change.object.kind;
  return kind === "Secret" && group === "";
}

function withoutValues(plan: Request["plan"], shouldHide: (change: PreviewedChange) => boolean): Request["plan"] {
  const undo =
    plan.undo.kind === "command" ? { ...plan.undo, invocation: withoutArgs(plan.undo.invocation) } : plan.undo;
  const changes = plan.changes.map((change): PlannedChange => {
    if (change.kind === "effect") return { ...change, input: {}, before: null, ...(change.unshown && { unshown: {} }) };
    if (change.kind !== "object") return change;
    // Only what people could see may stay unencrypted.
    const { shown, ...rest } = change;
    const kept = shouldHide(change) ? { before: null, after: null } : shown;
    return { ...rest, call: { ...change.call, body: null }, ...kept };
  });
  const followUp = plan.followUp === null ? null : withoutArgs(plan.followUp);
  return { ...plan, undo, followUp, changes };
}

const nonceBytes = 12;
const tagBytes = 16;

type Encoding = "base64" | "hex";

/**
 * `aad` is the associated data: the result decrypts only with the same value. An output can have megabytes, so each
 * copy of it is freed at once.
 */
function encrypt(aad: string, text: string, encryptor: Encryptor, encoding: Encoding = "base64"): string {
  return toText(encryptBytes(aad, text, encryptor), encoding);
}

/** Uses hexadecimal, so that a search of a dump for token prefixes never matches by chance. */
export function encryptHex(aad: string, text: string, encryptor: Encryptor): string {
  return encrypt(aad, text, encryptor, "hex");
}

export function decryptHex(aad: string, sealed: string, key: Uint8Array): string | null {
  return decrypt(aad, sealed, key, "hex");
}

/** Returns null if the associated data or the key does not match. */
export function decrypt(aad: string, sealed: string, key: Uint8Array, encoding: Encoding = "base64"): string | null {
  const bytes = Buffer.from(sealed, encoding);
  const plain = decryptBytes(aad, bytes, key);
  free(bytes);
  return plain === null ? null : toText(plain, "utf8");
}

export function decryptBytes(aad: string, bytes: Uint8Array, key: Uint8Array): Buffer | null {
  const end = bytes.length - tagBytes;
  if (end < nonceBytes) return null;
  const decipher = createDecipheriv("aes-256-gcm", key, bytes.subarray(0, nonceBytes), { authTagLength: tagBytes });
  decipher.setAAD(Buffer.from(aad));
  decipher.setAuthTag(bytes.subarray(end));
  try {
    // GCM returns all of the text here, and `final` only checks the tag.
    const plain = decipher.update(bytes.subarray(nonceBytes, end));
    decipher.final();
    return plain;
  } catch {
    return null;
  }
}

/** Returns the nonce, the ciphertext and the tag. Text is encrypted as UTF-8. */
export function encryptBytes(aad: string, plain: Uint8Array | string, { key, random }: Encryptor): Buffer {
  const nonce = random(nonceBytes);
  const cipher = createCipheriv("aes-256-gcm", key, nonce, { authTagLength: tagBytes });
  cipher.setAAD(Buffer.from(aad));

  const encrypted = typeof plain === "string" ? cipher.update(plain, "utf8") : cipher.update(plain);
  const whole = Buffer.concat([nonce, encrypted, cipher.final(), cipher.getAuthTag()]);
  free(encrypted);
  return whole;
}
