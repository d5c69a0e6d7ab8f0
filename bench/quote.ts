// `node bench/quote.ts`: writes the saved results into the README, docs/operate/sizing.md and bench/figures.md.
import { readFileSync, writeFileSync } from "node:fs";
import { quotingPages, readResults, withFigures } from "./quotes.ts";

const results = readResults();
for (const page of quotingPages) {
  const file = new URL(`../${page}`, import.meta.url);
  writeFileSync(file, withFigures(readFileSync(file, "utf8"), results));
}
