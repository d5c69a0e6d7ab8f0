// Finds a CLI command, and prints its help or runs it. The help loads no library, so that it comes at once.

import { findCommand, helpText } from "./commands.ts";
import { loadChunks } from "./load-chunks.ts";

export async function run(argv: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const [word, ...rest] = argv;
  if (word === undefined || word === "help" || word === "--help" || word === "-h") {
    process.stdout.write(helpText());
    return word === undefined ? 2 : 0;
  }
  if (word === "version" || word === "--version" || word === "-v" || word === "-V")
    return (await import("./version.ts")).printVersion(rest);
  const command = findCommand(word);
  if (command === null) {
    const { formatProblem } = await import("./output.ts");
    process.stderr.write(formatProblem(`There is no command “${word}”.`, "To list all commands: countersign help"));
    return 2;
  }
  // Among more arguments, `--help` may be a value, as in `--title "$TITLE"`.
  const mayAskForHelp = command.isGate !== true || rest.length <= 2;
  // In `plan exec cart -- df -h`, the flag is the command's.
  const own = (word === "plan" || word === "ops") && rest.includes("--") ? rest.slice(0, rest.indexOf("--")) : rest;
  if (mayAskForHelp && (own.includes("--help") || own.includes("-h"))) {
    process.stdout.write(`${command.usage}\n\n${command.help}\n`);
    return 0;
  }
  if (command.reportsErrors === true) return (await loadChunks(command.load))(rest, env);

  const { runCommand } = await loadChunks(() => import("./run-command.ts"));
  return runCommand(command, rest, env);
}
