// Masks objects for display. It hides more of what a cluster stores than of what a requester wrote, which approvers must read.
import type { Steps } from "../async/steps.ts";
import type { Json, JsonObject } from "../json/json.ts";
import { barePasswordSpans } from "./bare-addresses.ts";
import { formatSpans } from "./file-formats.ts";
import { isRandom, randomSpans } from "./random-values.ts";
import { commandStart, isMessage } from "./readable-values.ts";
import { assignmentSpans } from "./secret-assignments.ts";
import { type MaskLeaf, maskFields, maskFieldsSteps } from "./secret-fields.ts";
import { isPlainName, type Mask } from "./secret-names.ts";
import { maskShapes } from "./secret-shapes.ts";
import { maskSpans, type Span } from "./secret-spans.ts";
import { maskText } from "./secrets.ts";
import { isAuthMode } from "./switch-words.ts";

/** Decides on a secret that is hidden only if it is stored. `place` is its name, and the text before it. */
type IsStored = (secret: string, place: string) => boolean;

export const maskStored = <T extends Json>(value: T, mask: Mask): T => maskByOrigin(value, mask, () => true);

export const maskStoredSteps = <T extends Json>(value: T, mask: Mask): Steps<T> =>
  maskFieldsSteps(
    value,
    mask,
    leafMask(mask, () => true),
  );

/** `after` counts as the requester's, apart from the secrets that `before` has in the same place. */
export function maskSides<B extends Json, A extends Json>(before: B, after: A, mask: Mask) {
  const stored = new Set<string>();
  /** What `after` shows only because it counts as the requester's. */
  const revealed: string[] = [];
  return {
    before: maskByOrigin(before, mask, (secret, place) => {
      stored.add(place + secret);
      return true;
    }),
    after: maskByOrigin(after, mask, (secret, place) => {
      if (stored.has(place + secret)) return true;
      revealed.push(secret);
      return false;
    }),
    revealed,
  };
}

/** The results for objects in which nothing was found. They depend neither on the mask nor on the origin. */
const withoutFindings = new WeakMap<object, Json>();

/** Searches an object that never changes, so that masking it costs nothing later if it has no secret. */
export function searchAhead(object: JsonObject | null): void {
  let hasFindings = false;
  const found = <Result>(result: Result): Result => {
    hasFindings = true;
    return result;
  };
  const masked = maskByOrigin(object, found, () => found(true));
  if (object !== null && !hasFindings) withoutFindings.set(object, masked);
}

function maskByOrigin<T extends Json>(value: T, mask: Mask, isStored: IsStored): T {
  const known = typeof value === "object" && value !== null ? withoutFindings.get(value) : undefined;
  return (known as T | undefined) ?? maskFields(value, mask, leafMask(mask, isStored));
}

export function leafMask(mask: Mask, isStored: IsStored): MaskLeaf {
  const hide = (secret: string) => mask(secret, "assigned secret");
  return (whole, { name, hasSecretName }) => {
    if (hasSecretName && isAuthMode(name, whole)) return whole;
    if (hasSecretName && !isMessage(name, whole) && (!isScript(name, whole) || isStored(whole, name)))
      return hide(whole);
    // `oauth2-proxy:v7` is a name and a tag, and no assignment.
    if (/(?:^i|I)mages?$/.test(name) && /^[\w.:/@-]+$/.test(whole)) return maskText(whole, "prose", mask);
    const isStoredAt = (source: string, { start, end }: Span) => {
      const lead = source.slice(Math.max(0, start - 20), start);
      const place = `${name.slice(-253)}\n${lead.slice(lead.lastIndexOf("\n") + 1).trimStart()}`;
      return isStored(source.slice(start, end), place);
    };
    const passphrases = commandSpans(whole).filter((span) => isStoredAt(whole, span));
    const maskKey: Mask = (secret, shape) =>
      shape === "private key" && commandStart(secret) !== -1 && isStored(secret, name) ? mask(secret, shape) : secret;
    const rest = maskSpans(whole, passphrases, hide);
    const text = maskText(rest.includes("PRIVATE KEY") ? maskShapes(rest, maskKey) : rest, "display", mask);
    const logins = barePasswordSpans(text, /^[A-Z][A-Z\d_]*$/.test(name) ? "variable" : "text");
    const spans = [
      ...[...formatSpans(text), ...logins].filter(
        (span) => isInert(text.slice(span.start, span.end)) || isStoredAt(text, span),
      ),
      ...[...randomSpans(text, name)].filter((span) => isStoredAt(text, span)),
    ].sort((a, b) => a.start - b.start || b.end - a.end);
    return maskSpans(text, spans, hide);
  };
}

/** The values under a secret's name that read like commands. A stored one may be a passphrase. */
function commandSpans(text: string): readonly Span[] {
  return [...assignmentSpans(text, "config")].filter(({ start, end }) => commandStart(text.slice(start, end)) !== -1);
}

const isScript = (name: string, text: string): boolean =>
  /\.(?:(?:ba)?sh|py|[cm]?js|rb|pl|lua|sql|ps1)$/.test(name) || commandStart(text) !== -1;

/** One word that is no program, path, host or option, and no text in base64. It can't conceal what a script does. */
function isInert(value: string): boolean {
  if (/^\$(?:apr1|\d[a-z]?)\$[\w$./]{20,}$/.test(value)) return !value.includes("IFS");
  if (isPlainName(value) || /^[ -~]+ [\s -~]+$/.test(Buffer.from(value.slice(0, 400), "base64").toString("latin1")))
    return false;
  return /^\w[\w+=!#%^*@-]*$/.test(value) || (/^[\w+/=]+$/.test(value) && isRandom(value));
}
