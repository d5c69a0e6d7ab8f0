// The program behind `npm run say`: plays chat lines on a new demo and prints the answers.
import { mkdtempSync, rmSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { help } from "./help.ts";
import { readOptions } from "./options.ts";

async function say(args: readonly string[]): Promise<number> {
  if (args.includes("--help") || args.includes("-h")) {
    process.stdout.write(`${help}\n`);
    return 0;
  }
  // npm runs a script in the project's root, and keeps in INIT_CWD where it was typed.
  const typedIn = process.env.npm_lifecycle_event === "say" ? process.env.INIT_CWD : undefined;
  const options = readOptions(args, typedIn ?? ".");
  // Everything runs in this process, so its exit leaves only the directory to remove.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  // A reader such as `head` has had enough.
  process.stdout.on("error", () => process.exit(1));
  const directory = mkdtempSync(join(tmpdir(), "countersign-say-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  // Loaded only now: a wrong step is reported without the seconds that the whole program takes to load.
  const { runSession } = await import("./session.ts");
  return runSession(options, directory);
}

// An early Node 24 does not set it.
if (import.meta.main !== false) {
  process.exitCode = await say(process.argv.slice(2)).catch((error: unknown) => {
    process.stderr.write(
      `${error instanceof Error ? error.message : String(error)}\nThe manual: npm run say -- --help\n`,
    );
    return 2;
  });
}
