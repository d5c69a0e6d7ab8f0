// Counts the secrets that `describe` shows in public sample files, and the other lines in which it hides something.
// `node bench/hidden-values/measure.ts [CHECKOUT...]` needs Debian 12's apt. The default is this checkout.
import { resolve } from "node:path";
import labels from "./labels.json" with { type: "json" };
import { passwords } from "./passwords.ts";
import { downloadSamples } from "./samples.ts";

const samples = downloadSamples(labels.packages);
/** Model-labelled, as `LINE:START:END`. Of equal lines, only the first has a label. */
const places = Object.entries(labels.places).flatMap(([path, all]) =>
  all.split(" ").map((place) => {
    const [number = 0, start = 0, end = 0] = place.split(":").map(Number);
    const lines = samples.get(path) ?? [];
    const line = lines[number - 1];
    if (line === undefined) throw new Error(`${path} has no line ${number}`);
    return { line, plant: (value: string) => lines.with(number - 1, line.slice(0, start) + value + line.slice(end)) };
  }),
);
const squeeze = (line: string): string => line.trim().replace(/\s+/g, " ");
const labelled = new Set(places.map(({ line }) => squeeze(line)));
const distinctOthers = (lines: readonly string[]): number => new Set(lines.map(squeeze)).difference(labelled).size;

for (const checkout of process.argv.length > 2 ? process.argv.slice(2) : [resolve(import.meta.dirname, "../..")]) {
  const { redactObject } = await import(resolve(checkout, "src/kubernetes/redact.ts"));
  const { redact } = await import(resolve(checkout, "src/core/secrets/secrets.ts"));
  const show = (lines: readonly string[]): string =>
    redact(redactObject({ data: { file: lines.join("\n") } }, Buffer.alloc(32)).data.file);
  console.log(`${checkout}: ${samples.size} files`);
  for (const [kind, password] of Object.entries(passwords)) {
    const shown = places.filter(({ plant }, seed) => show(plant(password(seed))).includes(password(seed)));
    console.log(`${kind} passwords shown: ${shown.length} of ${places.length}`);
  }
  const altered = [...samples.values()].flatMap((lines) => [
    ...new Set(lines).difference(new Set(show(lines).split("\n"))),
  ]);
  console.log(
    `other lines with something hidden: ${distinctOthers(altered)} of ${distinctOthers([...samples.values()].flat())}`,
  );
}
