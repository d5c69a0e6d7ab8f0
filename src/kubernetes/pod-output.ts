// Redacts what a pod wrote: by the rules for logs, and for each value that is hidden in its spec.
import { getOrCompute } from "../core/async/memoize.ts";
import type { Json } from "../core/json/json.ts";
import { type Redact, redactOutput } from "../core/secrets/redact-output.ts";
import { isPlainName } from "../core/secrets/secret-names.ts";
import { maskSpans } from "../core/secrets/secret-spans.ts";
import { withoutColours } from "../core/text/without-colours.ts";
import { minSecretLength, SecretSearch } from "./redact-search.ts";
import { findSpecSecrets } from "./spec-secrets.ts";

const mask = "[redacted: hidden in the spec]";
/** Stands for a value while the rules run. The mask's spaces would keep them from seeing `VALUE:password@host`. */
const placeholder = "Xq7Zk4Wv9Jp2Rt6Hs";

/** Each holds a search table of 64 kB, so only a few are kept. */
const redactors = new Map<string, Redact>();
const maxRedactors = 32;

export const podRedactor = (pod: Json): Redact => redactorOf(findSpecSecrets(pod));

/** The result has no colour codes, since programs put them even inside words. */
export function redactorOf(secrets: readonly string[]): Redact {
  if (secrets.length === 0) return (text) => redactOutput(withoutColours(text));

  if (redactors.size >= maxRedactors) redactors.clear();
  return getOrCompute(redactors, JSON.stringify(secrets), () => createRedactor(secrets));
}

/**
 * Values go before the rules, which might hide only a part of one. Words go after them, because a word such as `token`
 * may be the name by which the rules find another secret.
 */
function createRedactor(secrets: readonly string[]): Redact {
  const words = new Set(secrets.filter(isPlainName));
  const hideWords = wordHider([...words], mask);
  const hideShort = wordHider(
    secrets.filter((secret) => secret.length < minSecretLength && !words.has(secret)),
    placeholder,
  );
  const search = new SecretSearch();
  for (const secret of secrets) search.add(Buffer.from(secret));

  return (text) => {
    const plain = withoutColours(text);
    const found = search.in(plain).filter(({ start, end }) => !words.has(plain.slice(start, end)));
    const marked = hideShort(maskSpans(plain, found, () => placeholder));
    return hideWords(redactOutput(marked).replaceAll(placeholder, mask));
  };
}

/** A short word counts only where it stands alone. Masks stay as they are. */
function wordHider(words: readonly string[], replacement: string): Redact {
  if (words.length === 0) return (text) => text;

  const patterns = words
    .toSorted((a, b) => b.length - a.length)
    .map((word) => (word.length < minSecretLength ? `(?<![A-Za-z\\d])${literal(word)}(?![A-Za-z\\d])` : literal(word)));
  const pattern = new RegExp(`(\\[redacted: [\\w' ]{1,40}\\])|${patterns.join("|")}`, "g");
  return (text) => text.replace(pattern, (_, earlierMask?: string) => earlierMask ?? replacement);
}

const literal = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
