// Runs one benchmark in a child process and sends its figures or its error to the parent.
import { type BenchOptions, benchmarkNamed } from "./benchmark.ts";

const [name = "", pace = "{}"] = process.argv.slice(2);
// The parts that it started end with it, whichever of them still run.
const tell = (outcome: object): void => void process.send?.(outcome, () => process.exit());
// By `exit`, whose listeners end the programs that have no channel to this process.
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));
try {
  const measure = await benchmarkNamed(name).load();
  tell({ figures: await measure(JSON.parse(pace) as BenchOptions), fault: null });
} catch (error) {
  tell({ figures: [], fault: error instanceof Error ? (error.stack ?? error.message) : String(error) });
}
