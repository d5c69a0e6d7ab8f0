// Recognises what must stay readable under a secret's name: a text for people, and a command.
import { toSnakeCase } from "./secret-names.ts";

/** Letters of any script with their punctuation, or a small number. */
const word =
  /^[¿¡("“„«'‘]{0,2}(?:[\p{L}\p{M}][\p{L}\p{M}'’‌/、，。・-]*|\d{1,3}|[-–—&])?[.,:;!?…)"”“»'。！？：؟،।]{0,3}$/u;
const placeholders =
  /[$%]?\{{1,2}[\w .,]{1,40}\}{1,2}|%(?:\d\$)?[sd]|<\/?[a-z]{1,6} ?\/?>|(?<=\p{Lo})\d{1,3}|\\(?=[:!])/gu;
const credential = "(?:pass(?:w(?:or)?d|phrase)?|pwd?|secret|token|key|credential)s?";
const label =
  "(?:forgot(?:ten)?|lost|label|title|hint|placeholder|tooltip|button|btn|error|invalid|wrong|incorrect|mismatch|missing)s?";
const lastLabel =
  "(?:help|prompt|message|msg|heading|subject|expired|changed|updated|sent|success|failed|empty|blank|too_[a-z]+|rules|instructions)";
/** `forgotPassword` and `password.hint` name a text, and `error.tracker.password` does not. */
export const labelName = new RegExp(`(?:^|_)(?:${label}_(?:(?:your|new)_)?${credential}|${label}|${lastLabel})_$`);
/** `login.password` may name a text or a password. */
const screenName = new RegExp(
  `(?:^|_)(?:${label}|${lastLabel}|form|field|ui|page|log_?in|sign_?(?:in|up)|register|validation|reset|change|confirm|confirmation|repeat|enter|show|hide|new|old|current)_`,
);
export const loginName =
  /(?:^|_)(?:db|database|datasource|jdbc|mysql|postgres|redis|ldap|bind|smtp|ssl|keystore|root|admin|default|passphrase)_/;
export const passwordWord =
  /pass(?:wor[dt]|ord)|(?:mot de |palavra-)passe|kennwort|wachtwoord|contraseña|senha|parol[ae]?|hasło|[hg]eslo|jelszó|salasana|lösenord|adgangskode|lozinka|slaptažodis|şifre|kata (?:sandi|laluan)|mật khẩu|парол[ьа]?|лозинка|κωδικός|パスワード|密[码碼]|비밀번호|كلمة المرور|סיסמה|पासवर्ड|รหัสผ่าน/i;

/** `Forgot your password?`, in any language. Any sentence may be a passphrase, so the name must agree. */
export function isMessage(name: string, written: string): boolean {
  if (written.length > 600 || written.includes("\n")) return false;
  const text = readText(written);
  const [words, key] = [text.split(/\s+/), toSnakeCase(name)];
  const isSingle = words.length === 1;
  if (!/\p{L}/u.test(text) || !words.every((one) => word.test(one))) return false;
  if (isSingle && /^\p{Ll}|\p{Ll}\p{Lu}/u.test(text)) return false;
  if (labelName.test(key)) return true;
  if (loginName.test(key) || !/[a-z]/.test(name) || /^\p{Ll}/u.test(written)) return false;
  if (!screenName.test(key)) return false;
  if (isSingle && !/\p{Lo}/u.test(text)) return isOnlyTheWord(text);
  // A message speaks to its reader about the password. A passphrase speaks for its owner.
  return /\{\d\}/.test(written) || (passwordWord.test(text) && !/\b(?:my|our|secret)\b/i.test(text));
}

/** `password=Passwort` is a label among messages, and a weak password anywhere else. */
export function isOwnLabel(name: string, written: string): boolean {
  const isBareName = /^(?:user_)?password_$/.test(toSnakeCase(name)) && /[a-z]/.test(name);
  if (!isBareName || written.length > 600) return false;

  const text = readText(written);
  return /^[\p{Lu}\p{Lo}]/u.test(text) && !/\p{Ll}\p{Lu}/u.test(text) && isOnlyTheWord(text);
}

const readText = (written: string): string =>
  written
    .replace(/\\{1,2}u([\da-f]{4})/gi, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
    .replace(placeholders, "")
    .trim();

const isOnlyTheWord = (text: string): boolean => /^\s?:?$/.test(text.replace(passwordWord, ""));

const program =
  /(?:(?:rm|curl|wget|(?:ba|z)?sh|nc|ncat|socat|ssh|scp|dd|chmod|kubectl|psql|dropdb|redis-cli|sudo|eval|exec|TRUNCATE|DROP|DELETE|GRANT)(?: |\$\{?IFS)|(?:python3?|perl|node|ruby|php|mysql) -|(?:drop|truncate) (?:table|database) |delete from |\.\/\w|(?:\/usr)?\/s?bin\/|#!\/)/;
/** A well-known program, or any program with an argument after a shell's operator. */
const command = new RegExp(
  `(?:^|[\\s;|&])${program.source}|(?:; | && | \\|\\| )[a-z][a-z-]{1,30} [\\w/.$-]| ?\\| ?(?:ba)?sh(?!\\S)`,
);

/** The offset at which a command begins in a value, or -1. Hiding it would hide from approvers what will run. */
export const commandStart = (value: string): number => value.search(command);
