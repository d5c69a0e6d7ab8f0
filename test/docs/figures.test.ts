// Checks that the figures in the README, the sizing page and bench/figures.md are the saved benchmark results.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parse } from "yaml";
import { benchmarks, soak } from "../../bench/benchmark.ts";
import { quote, quotedNames, quotingPages, readResults, withFigures } from "../../bench/quotes.ts";

const results = readResults();
const read = (page: string) => readFileSync(page, "utf8");

for (const page of quotingPages) {
  test(`${page} quotes the saved results`, () => {
    const text = read(page);
    assert.ok(quotedNames(text).length >= 3, "it quotes hardly any figure");
    assert.equal(quotedNames(text).length, text.match(/<!-- \S+\.\S+ -->/g)?.length, "a quote lacks its number");
    assert.ok(text === withFigures(text, results), `${page} is out of date. Write it again with: node bench/quote.ts`);
  });
}

test("a quote gets the saved value with three significant digits, and an unknown name is an error", () => {
  const saved = { runs: {}, figures: [{ name: "a.rate", value: 12_340, unit: "1/s", met: true }] };
  assert.equal(withFigures("takes 9.5<!-- a.rate --> jobs", saved), "takes 12,300<!-- a.rate --> jobs");
  assert.equal(withFigures("takes -9.5<!-- a.rate --> jobs", saved), "takes 12,300<!-- a.rate --> jobs");
  assert.throws(() => withFigures("1<!-- a.gone -->", saved), /a\.gone is quoted, but is not in bench\/results\.json/);
});

test("the list of missed aims has a row for each, or says that there is none", () => {
  const listOf = (met: boolean): string => {
    const figure = { name: "a.time", value: 2, unit: "ms", bound: { kind: "at-most", value: 1 }, met } as const;
    return withFigures("<!-- missed -->\nold\n<!-- /missed -->", { runs: {}, figures: [figure] });
  };
  assert.match(listOf(false), /^\| `a\.time` \| 2 \| at most 1 \| ms \|$/m);
  assert.equal(listOf(true), "<!-- missed -->\n\nAll other saved results meet their bounds.\n\n<!-- /missed -->");
});

test("a quoted figure is bold while it misses its aim, and is not listed again", () => {
  const quoted = (text: string, met: boolean): string => {
    const figure = { name: "a.time", value: 2, unit: "ms", bound: { kind: "at-most", value: 1 }, met } as const;
    return withFigures(`${text}<!-- a.time -->\n<!-- missed -->\n<!-- /missed -->`, { runs: {}, figures: [figure] });
  };
  assert.match(quoted("9", false), /^\*\*2\*\*<!-- a\.time -->\n.*All other/s);
  assert.match(quoted("**9**", true), /^2<!-- a\.time -->/);
});

test("a figure stands once, apart from the README's headlines", () => {
  const names = quotingPages.filter((page) => page !== "README.md").flatMap((page) => quotedNames(read(page)));
  assert.deepEqual(
    names.filter((name, index) => names.indexOf(name) !== index),
    [],
  );
});

test("the README's figures, and the result columns of bench/figures.md, have no number that was typed in", () => {
  const headlines = /^\*\*Figures\*\*.*?\n\n/ms.exec(read("README.md"))?.[0];
  assert.ok(headlines !== undefined);
  const [tables = ""] = read("bench/figures.md").split("<!-- missed -->");
  const ofReadme = read("README.md").split(headlines)[1];
  const cells = [...`${tables}\n\n${ofReadme}`.matchAll(/^(?<!\n\n)\|[^|]*\|(.*)$/gm)].map(([, rest = ""]) => rest);
  assert.ok(cells.length > 50);
  assert.deepEqual(
    [headlines, ...cells].filter((text) => /\b\d/.test(text.replace(quote, ""))),
    [],
  );
});

test("the smallest memory that the sizing page advises holds an idle bot", () => {
  const advisedMi = Number(/^\| 100 \|.*\| (\d+) Mi,/m.exec(read("docs/operate/sizing.md"))?.[1]);
  const idleMb = results.figures.find(({ name }) => name === "start-up.idle-memory.countersign")?.value ?? Number.NaN;
  assert.ok(idleMb * 1e6 < advisedMi * 2 ** 20, `an idle bot takes ${idleMb} MB, and the page advises ${advisedMi} Mi`);
});

test("the chart's memory limit holds every measured peak of a running bot", () => {
  const { resources } = parse(read("deploy/helm/countersign/values.yaml"));
  const limitBytes = Number(/^(\d+)Gi$/.exec(resources.limits.memory)?.[1]) * 2 ** 30;
  const peaks = results.figures.filter(({ name }) => /^(soak|limits\.\w+|end-to-end\.one)\.peak-memory$/.test(name));

  assert.ok(peaks.some(({ name }) => name === "soak.peak-memory"));
  // Some are in MB and some in Mi. The larger unit counts.
  assert.deepEqual(
    peaks.filter(({ value }) => !(value * 2 ** 20 < limitBytes)),
    [],
  );
});

test("bench/README.md gives the method of every benchmark", () => {
  const methods = read("bench/README.md");
  assert.deepEqual(
    [...benchmarks, soak].map(({ name }) => name).filter((name) => !methods.includes(`\n| \`${name}\` |`)),
    [],
  );
});
