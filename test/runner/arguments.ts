// Reads the arguments of a test command, and ends the process with its usage on `--help` or a mistake.
import { print } from "./format.ts";

/** `plan` throws a sentence for the user. */
export function readArguments<T>(plan: (args: readonly string[]) => T, usage: string): T {
  const args = process.argv.slice(2);
  if (args.includes("--help")) {
    print(usage);
    process.exit(0);
  }
  try {
    return plan(args);
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${usage}\n`);
    process.exit(2);
  }
}
