// Turns an attached .env file into KEY=VALUE pairs, as kubectl's `--from-env-file` does.
// Source: pkg/cmd/util/env_file.go of k8s.io/kubectl.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { checkNoSecretValues } from "../../../core/secrets/secret-values.ts";
import type { AttachedValue } from "../../../core/verbs/action.ts";
import type { TypedArgs } from "../../../core/verbs/context.ts";
import {
  checkKeyValues,
  formatKeyValues,
  type KeyValue,
  splitKeyValues,
  withPrefix,
} from "../../../core/verbs/key-values.ts";
import { parsedFlag } from "../../../core/verbs/params.ts";
import { checkVisible } from "../../../core/verbs/value-checks.ts";

/** The file's pairs replace the flag. So it is read only where no file can come, as in a runbook. */
export const fromEnvFileFlag = parsedFlag<string>(
  { usage: "FILE", summary: "take the KEY=VALUE lines of the attached file, or of a text from a form" },
  () => refuse("bad-argument", "No file is attached for --from-env-file.", "Type its lines as KEY=VALUE."),
);

const field = { name: "value", label: "KEY=VALUE lines", optional: true, choices: [], initial: "" };
const form: ReturnType<AttachedValue["form"]> = {
  title: "Read a .env file",
  intro: "Each line sets one key. Keys that the file lacks stay as they are.",
  fields: [{ ...field, hint: "Paste them, or upload a file below", kind: "manifest" }],
};

/** `other` gets the attachment of a command without the flag. */
export const withEnvFile = (param: string, other: AttachedValue): AttachedValue => ({
  form: (typed) => (typed.fromEnvFile === undefined ? other.form(typed) : form),
  insert: (typed, text) => (typed.fromEnvFile === undefined ? other.insert(typed, text) : addPairs(typed, param, text)),
  withoutText: other.withoutText,
});

function addPairs({ fromEnvFile: _, ...typed }: TypedArgs, param: string, text: string): TypedArgs | Refusal {
  if (typed.fromFile !== undefined)
    return refuse("bad-argument", "--from-file and --from-env-file both ask for the attachment.", "Leave one out.");
  const given = splitKeyValues(typed[param] ?? "");
  if (isRefusal(given)) return given;
  const read = parseEnvFile(text);
  if (isRefusal(read)) return read;
  const all = [...given, ...read];
  const mistake =
    checkKeyValues(all) ??
    checkNoSecretValues(withPrefix(all, typed.prefix)) ??
    read.map(({ key, value }) => checkVisible(key, value ?? "")).find(isRefusal);
  return mistake ?? { ...typed, [param]: formatKeyValues(all) };
}

/** A value is all that follows the first `=`, with its quotes, spaces and `#`. */
function parseEnvFile(text: string): readonly KeyValue[] | Refusal {
  const pairs: KeyValue[] = [];
  for (const [index, whole] of text.split(/\r\n?|\n/).entries()) {
    const line = whole.trimStart();
    if (line === "" || line.startsWith("#")) continue;
    const [, key, value = ""] = /^([\w.][\w.-]*)=(.*)$/s.exec(line) ?? [];
    // The line is not quoted, since it may be a part of a secret.
    if (key === undefined) return refuse("bad-value", `Line ${index + 1} of the file is not KEY=VALUE.`, hintFor(line));
    pairs.push({ key, value });
  }
  if (pairs.length > 0) return pairs;
  return refuse("bad-value", "The file has no line with KEY=VALUE.", "Attach the file that has the values.");
}

function hintFor(line: string): string {
  if (/^export\s/.test(line)) return "Remove “export”. kubectl refuses it too.";
  if (/^[\w.-]+$/.test(line)) return "Add = and the value. kubectl would take it from your shell, which the bot can't.";
  return "A key has only letters, digits, _, - and dots, and no space before the =. A value ends with its line.";
}

const keptParts: readonly (readonly [RegExp, string])[] = [
  [/^["'“‘].*["'”’]\s*$/, "The quotes are"],
  [/^.*[ \t]#.*$/, "The # and what follows it are"],
  [/^[^\S\n].*$|^.*[^\S\n]$/, "The spaces at the start or end are"],
];

/** Returns lines for the card. A shell or a dotenv library would drop these parts. */
export function formatKeptParts(pairs: readonly KeyValue[]): readonly string[] {
  const oneLiners = pairs.filter(({ value }) => !/[\r\n]/.test(value ?? ""));
  return keptParts.flatMap(([pattern, part]) => {
    const keys = oneLiners.filter(({ value }) => pattern.test(value ?? "")).map(({ key }) => key);
    const named = `${keys.slice(0, 3).join(", ")}${keys.length > 3 ? ` and ${keys.length - 3} more` : ""}`;
    return keys.length === 0 ? [] : [`${part} part of the value of ${named}.`];
  });
}
