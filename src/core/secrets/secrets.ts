// Redacts secrets in any text that is stored or leaves the process.
// `secret-fields.ts` does the same for objects.

import { isJsonObject, type Json } from "../json/json.ts";
import { barePasswordSpans } from "./bare-addresses.ts";
import { commandSecretSpans } from "./command-secrets.ts";
import { maskBrackets } from "./logged-brackets.ts";
import { nestedElementSpans } from "./logged-elements.ts";
import { phraseSpans } from "./logged-phrases.ts";
import { loggedSpans } from "./logged-values.ts";
import { commandStart } from "./readable-values.ts";
import { addressSpans } from "./secret-addresses.ts";
import { assignmentSpans, type Purpose, showsCommands } from "./secret-assignments.ts";
import type { Mask } from "./secret-names.ts";
import { optionSpans } from "./secret-options.ts";
import { maskShapes } from "./secret-shapes.ts";
import { maskSpans } from "./secret-spans.ts";

export const redactedMask: Mask = (_secret, kind) => `[redacted: ${kind}]`;

/**
 * Replaces each secret with `[redacted: kind]`. Idempotent. All messages and records pass it, and a typed text that it
 * would alter is refused. So a wider rule here refuses commands and configurations that a release has accepted.
 */
export function redact(text: string): string {
  return maskText(text, "prose", redactedMask);
}

/** For objects that are masked by origin already. A command that is left in them is the requester's, and stays. */
export const redactPlan = (text: string): string => maskText(text, "plan", redactedMask);

/**
 * For what a program wrote, where it enters the bot: a log, an output, an event, an alert or a server's error.
 * Its rules are wider than those of `redact`, and would hide harmless parts of what people type. Idempotent.
 */
export const redactLog = (text: string): string => maskLog(text, redactedMask);

/** Takes time in proportion to the text's length. */
export function maskText(text: string, kind: Purpose, mask: Mask): string {
  return maskByName(maskByShape(text, kind, mask), kind, mask);
}

/** Takes time in proportion to the text's length. */
export function maskLog(text: string, mask: Mask): string {
  const assigned = (secret: string) => mask(secret, "assigned secret");
  const credentials = (secret: string) => mask(secret, "credentials");

  const shaped = maskByShape(text, "prose", mask);
  const whole = maskBrackets(maskSpans(shaped, nestedElementSpans(shaped), assigned), assigned);
  const named = maskByName(whole, "prose", mask);

  const addressed = maskSpans(named, barePasswordSpans(named, "text"), credentials);
  const logged = maskSpans(addressed, commandSecretSpans(addressed), credentials);
  const worded = maskSpans(logged, phraseSpans(logged), assigned);
  return maskSpans(worded, loggedSpans(worded), assigned);
}

function maskByShape(text: string, kind: Purpose, mask: Mask): string {
  const credentials = (secret: string) => mask(secret, "credentials");
  // A script may stand between a key's first and last line.
  const maskShape: Mask = (secret, shape) =>
    showsCommands(kind) && shape === "private key" && commandStart(secret) !== -1
      ? secret.replace(/[A-Za-z\d+/]{20,}=*/g, (line) => mask(line, shape))
      : mask(secret, shape);
  return maskShapes(maskSpans(text, addressSpans(text), credentials), maskShape);
}

function maskByName(text: string, kind: Purpose, mask: Mask): string {
  const named = maskSpans(text, assignmentSpans(text, kind), (secret) => mask(secret, "assigned secret"));
  return maskSpans(named, optionSpans(named), (secret) => mask(secret, "credentials"));
}

/** Redacts a parser's error about a file. It may quote a value without the name that marks it as a secret. */
export function withoutFileSecrets(file: string, message: string): string {
  return fileErrorRedactor(file)(message);
}

/** `withoutFileSecrets` for many errors about one file, which is searched only once. */
export function fileErrorRedactor(file: string): (message: string) => string {
  const quoted = new Set<string>();
  maskText(file, "config", (secret) => {
    // Parser errors never quote plain words, and the error's own text may contain the same words.
    if (/^[A-Za-z ]+$/.test(secret)) return "***";
    // YAML reads a password that begins with one of these as a tag, an anchor or an alias. Its error quotes it without
    // the sign.
    for (const form of [secret, secret.replace(/^[!&*|>]+/, "")]) if (form.length > 3) quoted.add(form);
    return "***";
  });
  const secrets = [...quoted].slice(0, 1_000);
  return (message) => redact(secrets.reduce((text, secret) => text.replaceAll(secret, "***"), message));
}

/** Redacts every string, including keys, in one of the bot's own JSON values. */
export function redactJson<T extends Json>(value: T): T {
  return redactAny(value) as T;
}

function redactAny(value: Json): Json {
  if (typeof value === "string") return redact(value);
  if (Array.isArray(value)) return (value as readonly Json[]).map(redactAny);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [redact(key), redactAny(item)]));
}
