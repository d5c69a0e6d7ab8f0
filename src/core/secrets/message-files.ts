// Tells a file of messages for people from a file of settings. Only in the first is `password=Password` no secret.
import { isMessage, isOwnLabel } from "./readable-values.ts";
import { secretHint } from "./secret-names.ts";

/** The entries of properties, ini, YAML, JSON, PHP and XML. An attribute that names an entry is passed over. */
const entries =
  /\s(?:name|key|id)="[^"\n]{0,200}"(?=[^<>\n]{0,200}>)|>(?<=(?<tag>[\w.-]{0,100})"?>)(?<element>[^<>\n]{1,600})<|(?<![\w.-])(?<key>[\w.-]{1,200})\\?["']? {0,40}(?:=>|[=:]) {0,40}(?:\\?"(?<double>[^"\n]{0,600})|'(?<single>[^'\n]{0,600})|(?<bare>[^\s{[|>](?:(?!\\n)[^\n]){0,600}))/g;
const loginKey = /(?:user(?:_?name)?|uid|login|host(?:name)?|server|port|ur[li]|dsn|database|db|driver)$/i;
/** A capitalised word, a script without capitals, or three words. */
const readsAsText = /^[¿¡]?(?:\p{Lu}[\p{Ll}\p{M}]+(?:[\s.,:!?…'’-]|$)|\p{Lo})|\\u[\dA-Fa-f]{4}|\p{L} \p{L}+ \p{L}/u;

interface Counts {
  texts: number;
  /** Settings that say where or as whom a program signs in. */
  logins: number;
  others: number;
}

/** Says whether the value at an offset, under its name, is a text for people. */
export type MessageCheck = (name: string, value: string, index: number) => boolean;

/** For a whole file, which is read at most once. */
export function messagesOfFile(file: string): MessageCheck {
  let isOfMessages: boolean | undefined;
  return (name, value) => {
    if (!isMessage(name, value) && !isOwnLabel(name, value)) return false;
    isOfMessages ??= holdsMessages(file);
    return isOfMessages;
  };
}

/** For a log or an answer. A file in it was judged as a whole before, so only the nearest lines count. */
export function messagesOfProse(text: string): MessageCheck {
  return (name, value, index) => isMessage(name, value) || (isOwnLabel(name, value) && isAmongMessages(text, index));
}

/** One address among many messages, as of a help page, does not make it a file of settings. */
function holdsMessages(file: string): boolean {
  if (file.startsWith("#!")) return false;

  const { texts, logins, others } = countEntries(file);
  return texts > 0 && texts >= others + 4 * logins;
}

function isAmongMessages(text: string, index: number): boolean {
  const { texts, logins } = countEntries(text.slice(Math.max(0, index - 200), index + 200));
  return texts > logins;
}

function countEntries(text: string): Counts {
  const counts: Counts = { texts: 0, logins: 0, others: 0 };
  for (const { groups: { key, tag, element, double, single, bare } = {} } of text.matchAll(entries)) {
    const value = (element ?? double ?? single ?? bare ?? "").trim();
    const kind = classify(key ?? tag ?? "", value);
    if (kind !== null) counts[kind] += 1;
  }
  return counts;
}

/** Returns null for an entry that a file of either kind may have. */
function classify(key: string, value: string): keyof Counts | null {
  if (isMessage(key, value)) return "texts";
  if (value === "" || secretHint.test(key) || /^password$/i.test(value)) return null;
  if (!readsAsText.test(value) || /^(?:True|False|None)$/.test(value)) return loginKey.test(key) ? "logins" : "others";

  // `user=Admin` is a login, and `user=User` a label.
  const isLabel = /\s|[^ -~]/.test(value) || key.toLowerCase().endsWith(value.toLowerCase());
  return isLabel || !loginKey.test(key) ? "texts" : null;
}
