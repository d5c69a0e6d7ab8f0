// Redacts secrets in a GitHub Actions job log.
// GitHub masks only those that it knows, and prints each step's environment and commands.
import { redact } from "../../core/secrets/secrets.ts";

const word = "(?:passw(?:or)?d|passphrase|secret|token|credentials?|(?:api|access|private|secret)[_-]?key)";

/** `NAME: value` at the start of a line, `"name": value`, `NAME=value` and `--name value`. A value may hold spaces, so the rest of the line goes. */
const named = new RegExp(`(^ *[\\w.-]{0,80}${word}: |${word}["']: ?|${word}=|--[\\w-]{0,40}${word} (?!-)).+`, "gim");

/** A line of a key. GitHub masks the BEGIN line of every key as soon as one of its secrets has that line. */
const keyLine = /^ *(?=.{0,60}[A-Z])[A-Za-z0-9+/]{60,}={0,2}$/gm;

export function withoutLogSecrets(log: string): string {
  return redact(log).replace(named, "$1[redacted]").replace(keyLine, "[redacted]");
}
