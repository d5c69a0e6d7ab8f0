// The program behind `npm run say`: plays chat lines on a new demo and prints the answers.
import { makeSessionDirectory } from "./directory.ts";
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
  const directory = makeSessionDirectory();
  // Loaded only now: a wrong step is reported without the seconds that the whole program takes to load.
  const { runSession } = await import("./session.ts");
  return runSession(options, directory);
}

if (import.meta.main) {
  process.exitCode = await say(process.argv.slice(2)).catch((error: unknown) => {
    process.stderr.write(
      `${error instanceof Error ? error.message : String(error)}\nThe manual: npm run say -- --help\n`,
    );
    return 2;
  });
}
