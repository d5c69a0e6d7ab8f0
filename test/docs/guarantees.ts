// `npm run guarantees`: lists the tests under each guarantee. They are named "Guarantee (topic): sentence".
import { globSync, readFileSync } from "node:fs";

/** Topic → heading, in the page's order. */
export function readGuarantees(): ReadonlyMap<string, string> {
  const sections = readFileSync("docs/security/guarantees.md", "utf8").split("\n### ").slice(1);
  return new Map(sections.map((text) => [/Tests: `(.+)`/.exec(text)?.[1] ?? "", text.slice(0, text.indexOf("\n"))]));
}

/** In one name for many cases, `…: ${name}`, the sentence ends where the case begins. */
const testName = /["`]Guarantee \(([^)]+)\): ([^"`$]+?)(?:: \$\{[^"`]*)?["`]/g;

/** How the names of the tests in this source text begin. */
export function findGuaranteeNames(source: string): readonly string[] {
  return [...source.matchAll(testName)].map(([, topic, sentence]) => `Guarantee (${topic}): ${sentence}`);
}

export function findGuaranteeTests(): readonly Record<"topic" | "sentence" | "file", string>[] {
  return globSync("test/**/*.ts", { exclude: ["test/docs/**", "test/released/**"] })
    .toSorted()
    .flatMap((file) =>
      [...readFileSync(file, "utf8").matchAll(testName)].map(([, topic = "", sentence = ""]) => ({
        topic,
        sentence,
        file,
      })),
    );
}

if (import.meta.main) {
  const guarantees = readGuarantees();
  const wanted = process.argv.slice(2).join(" ");
  if (wanted !== "" && !guarantees.has(wanted)) {
    console.error(`Name one of these, or none: ${[...guarantees.keys()].join(", ")}`);
    process.exit(2);
  }
  const tests = Map.groupBy(findGuaranteeTests(), ({ topic }) => topic);
  for (const topic of wanted === "" ? guarantees.keys() : [wanted]) {
    const lines = (tests.get(topic) ?? []).map(({ sentence, file }) => `  ${sentence} (${file})`);
    console.log([guarantees.get(topic), ...lines, ""].join("\n"));
  }
}
