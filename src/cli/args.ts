// Takes a CLI command's own options out of the arguments, and leaves the rest for another parser.

/** Wrong arguments; reported with exit status 2. */
export class UsageError extends Error {
  override readonly name = "UsageError";
}

/** The arguments are well formed, but can't be followed in this installation. The usage would not help. */
export class ObstacleError extends UsageError {}

export interface TakenOption {
  /** The last value, so that a script can override an option by repeating it. */
  readonly value: string | undefined;
  readonly values: readonly string[];
  readonly rest: readonly string[];
}

/**
 * Removes `--name VALUE` or `--name=VALUE`. Throws a usage error if the value is missing. `parseArgs` can't pass the
 * other words on: it reads `-nkube-system` as a group of short options, one of which is `--`.
 */
export function takeOption(argv: readonly string[], ...names: readonly string[]): TakenOption {
  const rest: string[] = [];
  const values: string[] = [];
  for (let index = 0; index < argv.length; index += 1) {
    const word = argv[index] ?? "";
    const assigned = names.find((name) => name.startsWith("--") && word.startsWith(`${name}=`));
    if (assigned !== undefined) values.push(word.slice(assigned.length + 1));
    else if (names.includes(word)) {
      index += 1;
      const value = argv[index];
      if (value === undefined) throw new UsageError(`${word} needs a value.`);
      values.push(value);
    } else rest.push(word);
  }
  return { value: values.at(-1), values, rest };
}

/** Refuses a second `--file`, because kubectl would read all the files. */
export function onlyFile(files: readonly string[] = []): string | undefined {
  if (new Set(files).size > 1)
    throw new UsageError("--file is given more than once, and takes only one value. Keep one.");
  return files[0];
}

/** Reads a list whose items are separated by commas. An option with `multiple` has several such lists. */
export function parseList(lists: string | readonly string[]): readonly string[] {
  const items = [lists].flat().flatMap((list) => list.split(","));
  return [...new Set(items)].filter((item) => item !== "");
}

/** Removes `--name`, a flag without a value. */
export function takeSwitch(
  argv: readonly string[],
  name: string,
): { readonly on: boolean; readonly rest: readonly string[] } {
  return { on: argv.includes(name), rest: argv.filter((word) => word !== name) };
}

/** Quotes a shell argument so that it stays one token. The Slack grammar accepts both kinds of quotes. */
export function quoteArgument(word: string): string {
  if (!/\s/.test(word)) return word;
  return word.includes('"') ? `'${word}'` : `"${word}"`;
}

/** Our own usage errors, and those of node:util's parseArgs. */
export function isUsageError(error: unknown): boolean {
  if (error instanceof UsageError) return true;
  const code = error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
  return code?.startsWith("ERR_PARSE_ARGS") === true;
}
