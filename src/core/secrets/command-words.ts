// Tells a word of a command, such as `rake password:reset` or `grep 'password|token'`, from a secret's value in a log.
// A command is refused if a part of it is hidden, and a refused named command stops the configuration from loading.
import { isPlainName } from "./secret-names.ts";

export interface Mention {
  readonly name: string;
  /** The punctuation between the name and the value. */
  readonly signs: string;
  readonly value: string;
  readonly isQuoted: boolean;
  /** The nearest text on the name's line before it, and after the value. */
  readonly before: string;
  readonly after: string;
}

/** What a task does to a credential, what state it is in, or a tag of an image. */
const taskWords = [
  "reset|rotate|revoke|refresh|renew|generate|create|update|delete|remove|expire|clean|cleanup|clear|prune|purge",
  "check|verify|validate|list|show|edit|sync|migrate|hash|rehash|encrypt|import|export|send|remind|audit",
  "expired|missing|invalid|required|latest|stable",
].join("|");
const task = new RegExp(String.raw`^(?:${taskWords})(?:[_:-][a-z]{1,20}|:\d{1,10}){0,4}(?:\[[\d,]{1,20}\]?)?$`);

/** After a bar: another word to search for, or a program that reads the pipe. */
const alternatives = [
  "passw(?:or)?d|secret|token|key|credential|auth|user|login|e?mail|error|fail|denied|timeout|otp|sso",
  "wc|grep|head|tail|cut|tr|sort|base64|md5sum|sha256sum|jq",
].join("|");
const alternative = new RegExp(String.raw`^(?:[a-z]{1,20}_){0,3}(?:${alternatives})s?(?:\|[a-z_|]*)?$`, "i");

/** These take a word to look for, and then a file or a user. */
const searchProgram = /\b(?:[ef]?grep|getent)(?:[ ",]{1,3}-[\w-]{1,30}){0,6}[ ",']{1,3}$/;

export function isCommandWord(mention: Mention): boolean {
  const { signs, value, isQuoted, before } = mention;
  if (signs.trim() === "" && searchProgram.test(before)) return true;
  if (isQuoted) return false;

  if (signs === "|") return alternative.test(value);
  return isTask(value) || isRedisKey(mention);
}

/** `refresh_token:42`. A record keeps each word of a command as a text of its own. */
function isRedisKey({ name, signs, value, before, after }: Mention): boolean {
  const isArgument = /(?:redis|valkey)-cli/.test(before) || (before === "" && after === "");
  return isArgument && signs === ":" && /^[a-z_]+_token$/.test(name) && isPlainName(value);
}

/** Go prints a type before brackets, and Rake takes arguments in them: `tokens:revoke[42]`. */
export const isTask = (text: string): boolean => task.test(text);
