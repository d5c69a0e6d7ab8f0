// Searches texts for known secret values in any common encoding.

/** Shorter values are common words. Hiding them would hide text that is not secret, and reveal the value. */
export const minSecretLength = 8;
/** A match of this length counts as the value, because messages are cut off and long values are wrapped. */
const sufficientMatchLength = 96;
const head = 8;

export interface Found {
  readonly start: number;
  readonly end: number;
  /** The value as it is in the Secret, whatever way it was written. */
  readonly value: Buffer;
}

interface Needle {
  readonly text: string;
  readonly value: Buffer;
  /** A base64 needle. Its last characters depend on what follows, and are hidden too. */
  readonly isPacked: boolean;
}

/** Each command has a search of its own, and most never see a Secret. */
const emptyFilter = new Uint8Array(0);

/** The values to search for, indexed by the first characters of each encoding. */
export class SecretSearch {
  readonly #needles = new Map<string, Needle[]>();
  readonly #known = new Set<string>();
  /** A hash filter of the needles' beginnings, so that most positions of a text cost one lookup. */
  #filter = emptyFilter;

  add(value: Buffer): void {
    const id = value.toString("base64");
    if (value.length < minSecretLength || this.#known.has(id)) return;
    this.#known.add(id);
    if (this.#filter === emptyFilter) this.#filter = new Uint8Array(1 << 16);
    for (const needle of buildNeedles(value)) {
      const prefix = needle.text.slice(0, head);
      this.#filter[filterIndex(prefix, 0)] = 1;
      const others = this.#needles.get(prefix);
      if (others === undefined) this.#needles.set(prefix, [needle]);
      else others.push(needle);
    }
  }

  /** Finds matches from left to right, the longest at each position, without overlaps. */
  in(text: string): readonly Found[] {
    const found: Found[] = [];
    if (this.#needles.size === 0) return found;
    for (let at = 0; at + head <= text.length; at += 1) {
      if (this.#filter[filterIndex(text, at)] === 0) continue;
      const needles = this.#needles.get(text.slice(at, at + head));
      if (needles === undefined) continue;
      const [best] = needles
        .map((needle) => ({ start: at, end: matchEnd(text, at, needle), value: needle.value }))
        .sort((a, b) => b.end - a.end);
      if (best === undefined || best.end === at) continue;
      found.push(best);
      at = best.end - 1;
    }
    return found;
  }
}

const filterIndex = (text: string, at: number): number =>
  (text.charCodeAt(at) ^ (text.charCodeAt(at + 1) << 5) ^ (text.charCodeAt(at + 2) << 10)) & 0xffff;

/** Returns where the value that begins at `at` ends, or `at` if it does not match. */
function matchEnd(text: string, at: number, { text: needle, isPacked }: Needle): number {
  let length = head;
  while (length < needle.length && text[at + length] === needle[length]) length += 1;
  const end = at + length;
  const isCutOff = (end === text.length && length >= 2 * head) || /^(?:…|\.\.\.)/.test(text.slice(end, end + 3));
  if (length < needle.length && length < sufficientMatchLength && !isCutOff) return at;
  return isPacked ? end + (/^[A-Za-z0-9+/_-]?={0,2}/.exec(text.slice(end, end + 3))?.[0].length ?? 0) : end;
}

function buildNeedles(value: Buffer): readonly Needle[] {
  const text = value.toString("utf8");
  const plain = Buffer.from(text, "utf8").equals(value) ? textEncodings(text) : [];
  const unique = (texts: readonly string[]) => [...new Set(texts)].filter((form) => form.length >= head);
  return [
    ...unique(plain).map((form) => ({ text: form, value, isPacked: false })),
    ...unique(base64Encodings(value)).map((form) => ({ text: form, value, isPacked: true })),
    ...unique(hex(value)).map((form) => ({ text: form, value, isPacked: false })),
  ];
}

const entities: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#39;",
};

/** Returns the text as is, and encoded for JSON, Go's JSON, nested JSON, ASCII JSON, YAML's single quotes, HTML, shells and URLs. */
function textEncodings(text: string): readonly string[] {
  const inJson = (form: string): string => JSON.stringify(form).slice(1, -1);
  const inGo = (form: string): string =>
    inJson(form).replace(/[<>&]/g, (letter) => `\\u00${letter.charCodeAt(0).toString(16)}`);
  // A text this long is a file, which nobody puts into a URL.
  if (text.length > 10_000) return [text, inJson(text), inGo(text)];
  const url = encodeURIComponent(text.toWellFormed());
  const inAscii = (form: string): string =>
    form.replace(/[^ -~]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`);
  const inHtml = text.replace(/[&<>"']/g, (letter) => entities[letter] ?? letter);
  return [
    text,
    inJson(text),
    inGo(text),
    inJson(inJson(text)),
    inJson(inGo(text)),
    text.replaceAll("'", "''"),
    url,
    url.replaceAll("%20", "+"),
    url.replace(/%[0-9A-F]{2}/g, (code) => code.toLowerCase()),
    inAscii(inJson(text)),
    inAscii(inGo(text)),
    inJson(text).replaceAll("/", "\\/"),
    inHtml,
    inHtml.replaceAll("&#39;", "&apos;"),
    text.replace(/[^\w@%+=:,./\u0080-\uFFFF-]/g, "\\$&"),
    url.replace(/[!'()*]/g, (letter) => `%${letter.charCodeAt(0).toString(16).toUpperCase()}`),
    encodeURI(text),
  ];
}

function hex(value: Buffer): readonly string[] {
  const text = value.length > 10_000 ? "" : value.toString("hex");
  return [text, text.toUpperCase()];
}

/**
 * Base64 encodes the same bytes in three ways, depending on how many precede them (as in basic credentials). Characters
 * that depend on neighbouring bytes are left out.
 */
function base64Encodings(value: Buffer): readonly string[] {
  const all = [0, 1, 2].map((before) => {
    const packed = Buffer.concat([Buffer.alloc(before), value]).toString("base64");
    const whole = Math.floor(((before + value.length) * 8) / 6);
    return packed.slice(Math.ceil((before * 8) / 6), whole);
  });
  return all.flatMap((form) => [form, form.replaceAll("+", "-").replaceAll("/", "_")]);
}
