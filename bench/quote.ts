// `node bench/quote.ts`: updates the figures quoted in docs/operate/sizing.md from results.json.
import { readFileSync, writeFileSync } from "node:fs";
import type { Results } from "./results.ts";

const page = new URL("../docs/operate/sizing.md", import.meta.url);
const { figures } = JSON.parse(readFileSync(new URL("results.json", import.meta.url), "utf8")) as Results;
const text = readFileSync(page, "utf8").replace(/`(\S+) = [0-9.]+ [^`]+`/g, (quote, name) => {
  const figure = figures.find((one) => one.name === name);
  return figure === undefined ? quote : `\`${name} = ${figure.value} ${figure.unit}\``;
});
writeFileSync(page, text);
