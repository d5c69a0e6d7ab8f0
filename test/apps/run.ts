// `npm run apps -- FOLDER [--verbose]`: see README.md.
import { parseArgs } from "node:util";
import { readApps } from "./app.ts";
import { playApps } from "./play.ts";
import { formatReport } from "./report.ts";

const { positionals, values } = parseArgs({ allowPositionals: true, options: { verbose: { type: "boolean" } } });
if (positionals.length !== 1) {
  console.error("Usage: npm run apps -- FOLDER [--verbose]");
  process.exit(2);
}

// The bot is ended by a handler of the exit.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));

const log = (text: string): void => console.error(values.verbose ? text : text.split("\n")[0]);
const played = await playApps(readApps(positionals[0]), log);
console.log(formatReport(played));
if (played.some(({ steps }) => steps.some(({ result }) => result === "failed"))) process.exitCode = 1;
