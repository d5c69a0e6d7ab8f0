// Recognises what must stay readable under a secret's name: a text for people, and a command.
import { toSnakeCase } from "./secret-names.ts";

/** Letters of any script with their punctuation, or a small number. */
const word =
  /^[¿¡("“„«'‘]{0,2}(?:[\p{L}\p{M}][\p{L}\p{M}'’‌/、，。・-]*|\d{1,3}|[-–—&])?[.,:;!?…)"”“»'。！？：؟،।]{0,3}$/u;
const placeholders =
  /[$%]?\{{1,2}[\w .,]{1,40}\}{1,2}|%(?:\d\$)?[sd]|<\/?[a-z]{1,6} ?\/?>|(?<=\p{Lo})\d{1,3}|\\(?=[:!])/gu;
const labelName =
  /(?:^|_)(?:forgot(?:ten)?|lost|label|title|hint|help|placeholder|prompt|tooltip|button|btn|invalid|wrong|incorrect|mismatch|expired)_/;
const loginName =
  /(?:^|_)(?:db|database|datasource|jdbc|mysql|postgres|redis|ldap|bind|smtp|ssl|keystore|root|admin|default|passphrase)_/;
const passwordWord =
  /pass(?:wor[dt]|ord|e\b)|kennwort|wachtwoord|contrase|senha|parol|hasło|[hg]eslo|jelszó|salasana|lösenord|adgangskode|lozinka|slaptažod|şifre|sandi|laluan|khẩu|парол|лозинка|κωδικ|token|secret|\bkey/i;

/** `Forgot your password?`, in any language. A passphrase is words too, so the name or the punctuation must agree. */
export function isMessage(name: string, written: string): boolean {
  if (written.length > 600 || written.includes("\n")) return false;
  const text = written
    .replace(/\\{1,2}u([\da-f]{4})/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    .replace(placeholders, "")
    .trim();
  const [words, key] = [text.split(/\s+/), toSnakeCase(name)];
  const isSingle = words.length === 1;
  if (!/\p{L}/u.test(text) || !words.every((one) => word.test(one))) return false;
  if (isSingle && /^\p{Ll}|\p{Ll}\p{Lu}/u.test(text)) return false;
  if (labelName.test(key) || (!isSingle && /[?？؟]$/.test(text))) return true;
  // The key that signs tokens or sessions is often a sentence.
  if (/(?:^|_)(?:secret|(?:secret|signing|jwt|security|encryption|token)_key)_$|^_?key_$/.test(key)) return false;
  // Under this name alone, a sentence may as well be a passphrase.
  if (/^pass(?:w(?:or)?d)?$/i.test(name) && words.length > 2 && !/^mot de passe\W*$/i.test(text)) return false;
  const hasEnd = /[.!:…。！]$/.test(text);
  if (loginName.test(key) || !/[a-z]/.test(name)) return hasEnd && words.length > 2 && passwordWord.test(text);
  if (/^\p{Ll}/u.test(written)) return hasEnd && words.length > 3;
  if (/\p{Lo}/u.test(text)) return true;
  if (isSingle) return text.search(passwordWord) === 0 && /^(?!secret)\p{L}{1,11}:?$/iu.test(text);
  return hasEnd || passwordWord.test(text) || !/(?:pass|word|pwd?|secret|token|key)_$/.test(key);
}

const program =
  /(?:(?:rm|curl|wget|(?:ba|z)?sh|nc|ncat|socat|ssh|scp|dd|chmod|kubectl|psql|dropdb|redis-cli|sudo|eval|exec|TRUNCATE|DROP|DELETE|GRANT)(?: |\$\{?IFS)|(?:python3?|perl|node|ruby|php|mysql) -|(?:drop|truncate) (?:table|database) |delete from |\.\/\w|(?:\/usr)?\/s?bin\/|#!\/)/;
/** A well-known program, or any program with an argument after a shell's operator. */
const command = new RegExp(
  `(?:^|[\\s;|&])${program.source}|(?:; | && | \\|\\| )[a-z][a-z-]{1,30} [\\w/.$-]| ?\\| ?(?:ba)?sh(?!\\S)`,
);

/** The offset at which a command begins in a value, or -1. Hiding it would hide from approvers what will run. */
export const commandStart = (value: string): number => value.search(command);
