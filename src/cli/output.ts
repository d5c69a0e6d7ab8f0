// Formats and prints the errors and refusals of the CLI, with secrets redacted.
import { detailOf, type Refusal } from "../core/refusal.ts";
import { redact, redactJson } from "../core/secrets/secrets.ts";

export function formatProblem(message: string, hint: string): string {
  return redact(`${message}\n${hint}\n`);
}

export function refusalText(refusal: Refusal): string {
  const choices = (refusal.choices ?? []).map((choice) => `  ${choice.label}`).join("\n");
  const shown = detailOf(refusal, "excerpt");
  const excerpt = shown === undefined ? "" : `${shown.text}\n`;
  return redact(`${refusal.message}\n${excerpt}${refusal.hint}\n${choices === "" ? "" : `${choices}\n`}`);
}

/** Prints the refusal as text or JSON, and returns the exit status. */
export function printRefusal(refusal: Refusal, isJson: boolean, code: 1 | 2): number {
  const { code: name, message, hint } = refusal;
  if (isJson)
    process.stdout.write(`${JSON.stringify(redactJson({ refusal: { code: name, message, hint } }), null, 2)}\n`);
  else process.stderr.write(refusalText(refusal));
  return code;
}

/** Quotes a word for a command that the admin copies into a shell. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
