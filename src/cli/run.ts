// One run of the command line: the word is found, its file loaded, and whatever goes wrong told with an exit status.

import { readVersion } from "../app/version.ts";
import { type CliCommand, findCommand, helpText } from "./commands.ts";
import { logWritten, openLog } from "./log.ts";
import { problem } from "./output.ts";
import { endInSpite } from "./standard-error.ts";
import { WrongWords } from "./words.ts";

export async function run(argv: readonly string[], env: NodeJS.ProcessEnv): Promise<number> {
  const [word, ...rest] = argv;
  if (word === undefined || word === "help" || word === "--help" || word === "-h") {
    process.stdout.write(helpText());
    return word === undefined ? 2 : 0;
  }
  if (word === "version" || word === "--version" || word === "-v" || word === "-V") {
    process.stdout.write(`countersign ${readVersion()}\n`);
    return 0;
  }
  const command = findCommand(word);
  if (command === null) {
    process.stderr.write(problem(`There is no command “${word}”.`, "To list all commands: countersign help"));
    return 2;
  }
  // Among further words it may be a value, as in `--title "$TITLE"`.
  const mayAskForHelp = command.isGate !== true || rest.length <= 2;
  if (mayAskForHelp && (rest.includes("--help") || rest.includes("-h"))) {
    process.stdout.write(`${command.usage}\n\n${command.help}\n`);
    return 0;
  }
  try {
    return await (await command.load())(rest, env);
  } catch (error) {
    return told(command, error);
  } finally {
    if (!(await logWritten(lastLinesWithinMs))) endInSpite();
  }
}

/** A log that nobody reads, or whose disk hangs, holds up no end. */
const lastLinesWithinMs = 1_000;

function told(command: CliCommand, error: unknown): number {
  const isWrong = isWrongWords(error);
  const hint = isWrong ? `Usage: ${command.usage}` : "To find the cause: countersign doctor";
  tell(command, error instanceof Error ? error.message : String(error), hint);
  return isWrong ? 2 : 1;
}

/** What keeps a log has its last line in the log's own format; at a terminal a person reads it. */
function tell({ name }: CliCommand, why: string, hint: string): void {
  const keepsLog = name === "start" || name === "reaper";
  if (keepsLog && !process.stderr.isTTY) openLog("error").error(`${name} failed`, { why, hint });
  else process.stderr.write(problem(why, hint));
}

/** Ours, and those of node:util's parseArgs. */
function isWrongWords(error: unknown): boolean {
  if (error instanceof WrongWords) return true;
  const code = error instanceof Error ? (error as NodeJS.ErrnoException).code : undefined;
  return code?.startsWith("ERR_PARSE_ARGS") === true;
}
