// The program behind `npm run twins`: plays the SQL files of each folder through the bot and through psql.
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import { startTwins, type Verdict } from "./twins.ts";

const { values, positionals } = parseArgs({ options: { all: { type: "boolean" } }, allowPositionals: true });
const folders = positionals.map((folder) => globSync(join(folder, "**/*.sql")).toSorted());
if (folders.length === 0 || folders.some((files) => files.length === 0)) {
  console.error("npm run twins -- [--all] FOLDER...   each needs files *.sql; see test/twins/README.md");
  process.exit(2);
}

const counts: Record<Verdict, number> = { same: 0, varies: 0, "both-fail": 0, refused: 0, failed: 0, differs: 0 };

async function playFile(twins, file: string): Promise<void> {
  const text = readFileSync(file, "utf8");
  if (basename(file).endsWith("setup.sql")) return twins.setUp(text);
  const { verdict, bot, psql, differences } = await twins.play(text);
  counts[verdict] += 1;
  console.log(`${verdict}\t${file}`);
  if (values.all || verdict !== "same") console.log([bot, "psql:", psql, ...differences, ""].join("\n"));
}

for (const files of folders) {
  const ends: (() => unknown)[] = [];
  try {
    const twins = await startTwins({ after: (end) => void ends.push(end) });
    for (const file of files) await playFile(twins, file);
  } finally {
    for (const end of ends.toReversed()) await end();
  }
}
console.table(counts);
process.exit(counts.differs === 0 ? 0 : 1);
