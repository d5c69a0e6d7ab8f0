// Judges a value in a table of keys and values, where its key sounds like a secret. Reads and writes both ask here.
// A text and a passphrase look alike, so the more a key suggests a real password, the less passes under it.

import { isJsonObject, type Json } from "../json/json.ts";
import { tryJson } from "../json/read-json.ts";
import { isOneWord, isPlainText, listWords, startsInLowerCase } from "../secrets/plain-text.ts";
import { labelName, loginName, passwordWord } from "../secrets/readable-values.ts";
import { isHarmless, isPlainName, secretCertainty, toSnakeCase } from "../secrets/secret-names.ts";
import { isModeWord, isSwitchWord } from "../secrets/switch-words.ts";

/**
 * - `message` names a text: `errors.invalid_token`, `password_reset.title`.
 * - `field` is a part of a screen, only mentions a secret, or names one that a machine makes: `login.password`,
 *   `password_strength`, `settings.api_key`.
 * - `password` names a secret that a person may have chosen: `smtp_password`, `jwt_secret`, and all other keys.
 */
type KeyKind = "message" | "field" | "password";

/** `key` is one for which `namesSecret` holds. */
export function isSecretUnderKey(key: string, value: string): boolean {
  return listTexts(value).some((text) => !isReadable(key, text));
}

const maxJsonLength = 10_000;

/** A column of JSON holds `"disabled"`, or a text for each language. */
function listTexts(value: string): readonly string[] {
  const mayBeJson = /^["[{]/.test(value) && value.length <= maxJsonLength;
  const json = mayBeJson ? tryJson(value) : undefined;
  return json === undefined ? [value] : listLeaves(json);
}

function listLeaves(json: Json): readonly string[] {
  // One by one, the bytes of a key would pass as percentages.
  const isListOfNumbers = Array.isArray(json) && json.length > 1 && json.every((item) => typeof item === "number");
  if (isListOfNumbers) return [JSON.stringify(json)];

  if (Array.isArray(json)) return json.flatMap(listLeaves);
  if (!isJsonObject(json)) return [String(json)];

  // The name of a member can be the secret too.
  const oddNames = Object.keys(json).filter((name) => !isPlainName(name) && !/^[a-z]+(?:[A-Z][a-z]{2,})+$/.test(name));
  return [...oddNames, ...Object.values(json).flatMap(listLeaves)];
}

/** The end of `db_password_prod` says only which one it is. */
const variant = /(?<=_)(?:(?:prod|production|staging|dev|test|ro|rw|primary|replica|v?\d{1,4})_)+$/;

function isReadable(key: string, text: string): boolean {
  if (isHarmless(text) || isSwitchWord(text)) return true;

  const name = toSnakeCase(key).replace(variant, "");
  if (secretCertainty(name) === "when-random" && isPlainName(text)) return true;

  switch (kindOf(key, name)) {
    case "message":
      return isModeWord(text) || isPlainText(withoutMessageMarks(text));
    case "field":
      return isModeWord(text) || (isPlainText(text) && isCaption(key, name, text));
    case "password":
      return isPlainText(text) && isPasswordLabel(name, text);
  }
}

/** A message may exclaim, and a sentence may have a code or a number of minutes. */
function withoutMessageMarks(text: string): string {
  const isSentence = listWords(text).length > 3;
  return isSentence ? text.replaceAll(/\b\d{4,6}\b/g, "1") : text.replace(/!$/, "");
}

const messageGroup = /(?:^|[.:])(?:errors|validations?|labels|hints|placeholders)[.:]/i;
const screenGroup =
  /^(?:log_?in|sign_?(?:in|up)|register|registration|forms?|fields?|ui|pages?|buttons?|messages)[.:]/i;
const passwordAction = /(?:^|_)(?:change|reset|confirm|repeat|enter|show|hide|update)_(?:(?:your|new)_)?password_$/;
const madeByMachine = /(?:token|key)_$/;
const signingKey = /(?:secret|private)_?key_/;

function kindOf(key: string, name: string): KeyKind {
  if (labelName.test(name)) return "message";
  if (passwordAction.test(name)) return "field";
  if (loginName.test(name) || signingKey.test(name)) return "password";
  if (messageGroup.test(key)) return "message";
  if (madeByMachine.test(name) || secretCertainty(name) === "when-random" || screenGroup.test(key)) return "field";
  return "password";
}

/** A label speaks to its reader. A passphrase speaks for its owner. */
const ownerWord = /\b(?:my|our|secret|mein|geheim\w*|mon|mi|meu|minha|mijn)\b/i;

const namesCredential = (text: string): boolean =>
  (passwordWord.test(text) || /\b(?:api|token|key)\b/i.test(text)) && !ownerWord.test(text);

const signInWord = /[\p{L}\p{N}][#$@!^*+=|~%&][\p{L}\p{N}]/u;

/** `ABCD EFGH IJKL`, `Tiger Lily Moon` and `correct horse battery` are none. */
function isCaption(key: string, name: string, text: string): boolean {
  if (signInWord.test(text)) return false;
  if (!/[\p{Ll}\p{Lo}]/u.test(text) || hasOnlyCapitalizedWords(text)) return namesCredential(text);

  // The keys of texts have groups, as `settings.api_key` has. A bare `api_key` is more likely the secret itself.
  const isBareSecret = !/[.:]/.test(key) && madeByMachine.test(name);
  if (!startsInLowerCase(text)) return !isBareSecret || namesCredential(text);
  if (!isOneWord(text)) return namesCredential(text);

  // Flags have names such as `csrf_token`, and values of their team's own choice.
  const mayBeFlag = secretCertainty(name) === "when-assigned" && /^[a-z]{1,10}$/.test(text);
  return mayBeFlag || text.replace(passwordWord, "") === "";
}

function hasOnlyCapitalizedWords(text: string): boolean {
  const words = listWords(text);
  return words.length > 2 && words.every((word) => /^\p{Lu}/u.test(word));
}

/** `Passwort` and `SMTP password` under any key, and `Your new password` unless the key names a login. */
function isPasswordLabel(name: string, text: string): boolean {
  if (startsInLowerCase(text)) return false;

  const hasPasswordWord = passwordWord.test(text);
  const others = listWords(text.replace(passwordWord, " "));
  const repeatsKey = others.every((word) => name.split("_").includes(word.toLowerCase()));
  if (repeatsKey) return hasPasswordWord || (others.length > 1 && name.endsWith(toSnakeCase(others.join(" "))));
  if (loginName.test(name) || isOneWord(text)) return false;

  const isNumbered = /\d{4}/.test(text) || (/\d/.test(text) && others.length < 3);
  return hasPasswordWord && !ownerWord.test(text) && !isNumbered;
}
