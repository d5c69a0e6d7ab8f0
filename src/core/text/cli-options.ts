// Parses command-line options as node:util does, but merges repeated lists and refuses a second manifest.
import { type ParseArgsConfig, parseArgs } from "node:util";

/** These options take comma-separated lists, so repeating one adds to its list. */
const listOptions: readonly string[] = [
  "--namespaces",
  "--kinds",
  "--groups",
  "--users",
  "--on-call",
  "--destinations",
];

/** Merges the values of a repeated option. Throws a usage error, with a code like those of `parseArgs`. */
export function mergeOptionValues(option: string, values: readonly string[]): string | undefined {
  const distinct = [...new Set(values)];
  if (distinct.length <= 1) return distinct[0];
  if (listOptions.includes(option)) return distinct.join(",");
  // Scripts override an option by repeating it. `--file` is the exception, because kubectl would read all the files.
  if (option !== "--file") return values.at(-1);
  const error = new Error(`${option} is given more than once, and takes only one value. Keep one.`);
  throw Object.assign(error, { code: "ERR_PARSE_ARGS_REPEATED_OPTION" });
}

export function parseOptions<T extends ParseArgsConfig>(config: T): ReturnType<typeof parseArgs<T>> {
  const parsed = parseArgs(config);
  const untyped: ParseArgsConfig = config;
  const given = parseArgs({ ...untyped, tokens: true }).tokens.filter((token) => token.kind === "option");
  for (const [name, tokens] of Map.groupBy(given, (token) => token.name)) {
    const values = tokens.flatMap(({ value }) => value ?? []);
    if (values.length > 1 && config.options?.[name]?.multiple !== true)
      Object.assign(parsed.values, { [name]: mergeOptionValues(`--${name}`, values) });
  }
  return parsed;
}
