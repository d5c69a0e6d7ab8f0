// Fills the measured figures into the pages that quote them. A quote is a number and a comment: `19.3<!-- NAME -->`.
// A figure that misses its aim is written in bold.
import { readFileSync } from "node:fs";
import { shortCommit } from "../src/app/commit.ts";
import type { Results } from "./results.ts";

export const quotingPages = ["README.md", "docs/operate/sizing.md", "bench/figures.md"] as const;

export const quote = /(?:-?[\d.,]+|\*\*-?[\d.,]+\*\*)<!-- ([\w-]+(?:\.[\w-]+)+) -->/g;
const machinesTable = /(?<=<!-- machines -->\n).*?(?=<!-- \/machines -->)/s;
const missedTable = /(?<=<!-- missed -->\n).*?(?=<!-- \/missed -->)/s;

export function readResults(): Results {
  const all = ["results.json", "soak.json"].map(
    (file) => JSON.parse(readFileSync(new URL(file, import.meta.url), "utf8")) as Results,
  );
  return {
    runs: Object.fromEntries(all.flatMap(({ runs }) => Object.entries(runs))),
    figures: all.flatMap(({ figures }) => figures),
  };
}

export function quotedNames(text: string): readonly string[] {
  return [...text.matchAll(quote)].map(([, name = ""]) => name);
}

/** Throws for a name that was not measured. `BENCHMARK.cores` is the number of cores that the benchmark had. */
export function withFigures(text: string, { runs, figures }: Results): string {
  const values = new Map([
    ...Object.entries(runs).map(([name, { machine }]) => [`${name}.cores`, machine.cores] as const),
    ...figures.map(({ name, value }) => [name, value] as const),
  ]);
  const missed = new Set(figures.filter(({ met }) => !met).map(({ name }) => name));
  const quoted = new Set(quotedNames(text));
  const unquoted = figures.filter(({ name }) => !quoted.has(name));

  const withTables = text.replace(machinesTable, formatMachines(runs)).replace(missedTable, formatMissed(unquoted));
  return withTables.replace(quote, (_quote, name: string) => {
    const value = values.get(name);
    if (value === undefined) throw new Error(`${name} is quoted, but is not in bench/results.json or bench/soak.json`);
    const mark = missed.has(name) ? "**" : "";
    return `${mark}${formatNumber(value)}${mark}<!-- ${name} -->`;
  });
}

const formatNumber = (value: number): string => value.toLocaleString("en-US", { maximumSignificantDigits: 3 });

function formatMissed(figures: Results["figures"]): string {
  const rows = figures.flatMap(({ name, value, unit, bound, met }) =>
    met || bound === undefined
      ? []
      : `| \`${name}\` | ${formatNumber(value)} | ${bound.kind.replace("-", " ")} ${formatNumber(bound.value)} | ${unit} |`,
  );
  if (rows.length === 0) return "\nAll other saved results meet their bounds.\n\n";

  return ["", "| figure | measured | aim | unit |", "|---|--:|---|---|", ...rows, "", ""].join("\n");
}

/** Benchmarks that were measured together share a row. */
function formatMachines(runs: Results["runs"]): string {
  const groups = Map.groupBy(Object.entries(runs), ([, { commit, machine, quick }]) => {
    const { cpu, cores, memoryGiB, platform, node, load, loadAtEnd } = machine;
    const hardware = `${cpu}, ${cores} cores, ${memoryGiB} GiB, ${platform}, Node ${node}`;
    const source = commit === null ? "not recorded" : `\`${shortCommit(commit)}\``;
    return `${source} | ${hardware}${quick ? ", `--quick`" : ""} | ${load}, ${loadAtEnd}`;
  });
  const rows = [...groups].map(([where, group]) => `| ${group.map(([name]) => `\`${name}\``).join(" ")} | ${where} |`);
  return ["", "| benchmarks | commit | machine | load before, after |", "|---|---|---|---|", ...rows, "", ""].join(
    "\n",
  );
}
