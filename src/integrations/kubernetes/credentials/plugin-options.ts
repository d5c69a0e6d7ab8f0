// Reads the arguments and variables of a cloud's exec plugin. It refuses any unknown one, and names it.
import type { NamedPlugin } from "./named-plugin.ts";

/** The built-in sign-in can't do what the plugin is told to. The message names an option or variable, never a secret. */
export class NotBuiltIn extends Error {
  override readonly name = "NotBuiltIn";
}

export interface Syntax<Key extends string> {
  /** The subcommand. */
  readonly words: readonly string[];
  /** Each option that takes a value, with its spellings. */
  readonly options: Readonly<Record<Key, readonly string[]>>;
  /** Options without a value that ask for what the built-in sign-in does anyway. */
  readonly flags?: readonly string[];
  readonly variables: readonly string[];
}

export function readOptions<Key extends string>(
  { args, env }: NamedPlugin,
  { words, options, flags = [], variables }: Syntax<Key>,
): Partial<Record<Key, string>> {
  const variable = Object.keys(env).find((name) => !variables.includes(name));
  if (variable !== undefined) throw new NotBuiltIn(`the variable ${variable}`);
  const values: Partial<Record<Key, string>> = {};
  const expected = [...words];
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index] ?? "";
    if (flags.includes(arg)) continue;
    if (!arg.startsWith("-")) {
      if (arg !== expected.shift()) throw new NotBuiltIn(`argument ${index + 1}`);
      continue;
    }
    const [name = "", ...joined] = arg.split("=");
    const key = (Object.keys(options) as Key[]).find((candidate) => options[candidate].includes(name));
    // A short option may be followed directly by its value, so only its first two characters are quoted.
    if (key === undefined) throw new NotBuiltIn(`the option ${name.startsWith("--") ? name : name.slice(0, 2)}`);
    if (joined.length === 0) index += 1;
    const value = joined.length === 0 ? args[index] : joined.join("=");
    if (!value || value.startsWith("--")) throw new NotBuiltIn(`${name} without a value`);
    values[key] = value;
  }
  return values;
}
