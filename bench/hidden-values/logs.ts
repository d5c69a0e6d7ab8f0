// Counts the secrets that redaction shows in logs that you bring, and the other lines in which it hides something.
// `node bench/hidden-values/logs.ts FOLDER [--list]` reads each file in the folder. Write § in place of each secret.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { redactLog } from "../../src/core/secrets/secrets.ts";
import { withoutColours } from "../../src/core/text/without-colours.ts";
import { passwords } from "./passwords.ts";

const marker = "§";

/** Lines that differ only in numbers count once. */
function distinctLines(text: string): readonly string[] {
  const lines = withoutColours(text).split(/\r?\n/);
  const byPattern = Map.groupBy(lines, (line) => line.replace(/\d+/g, "0").trim());
  byPattern.delete("");
  return [...byPattern.values()].map(([first = ""]) => first);
}

function report(what: string, errors: readonly string[], total: number): void {
  console.log(`  ${what}: ${errors.length} of ${total}`);
  if (values.list) for (const line of errors) console.log(`    ${line}`);
}

const { values, positionals } = parseArgs({ options: { list: { type: "boolean" } }, allowPositionals: true });
const [folder] = positionals;
if (folder === undefined) throw new Error("Usage: node bench/hidden-values/logs.ts FOLDER [--list]");

const files = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isFile());
for (const { name } of files) {
  const lines = distinctLines(readFileSync(join(folder, name), "utf8"));
  const places = lines.filter((line) => line.includes(marker));
  const others = lines.filter((line) => !line.includes(marker));
  console.log(name);

  for (const [kind, password] of Object.entries(passwords)) {
    const shown = places.filter((line, seed) =>
      redactLog(line.replaceAll(marker, password(seed))).includes(password(seed)),
    );
    report(`${kind} secrets shown`, shown, places.length);
  }

  const altered = others.filter((line) => redactLog(line) !== line);
  report("other lines with something hidden", altered.map(redactLog), others.length);
}
