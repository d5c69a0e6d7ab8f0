// Parses the benchmark command line: which benchmarks run, in which mode, and where results are saved.
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { type Benchmark, type BenchOptions, benchmarkNamed, benchmarks, soak } from "./benchmark.ts";

export interface BenchArgs {
  readonly chosen: readonly Benchmark[];
  readonly pace: BenchOptions;
  /** The file in this folder, or null where a part was only looked at. */
  readonly keptIn: "results.json" | "soak.json" | null;
}

/** A shorter soak still compiles code and fills caches, so its figures are not saved. */
const soakMinutes = 30;

export function parseBenchArgs(args: readonly string[]): BenchArgs {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      only: { type: "string", multiple: true },
      guards: { type: "boolean", default: false },
      keep: { type: "boolean", default: false },
      profile: { type: "string" },
      quick: { type: "boolean", default: false },
      soak: { type: "boolean", default: false },
    },
  });
  if (values.soak) {
    const minutes = Number(positionals[0] ?? soakMinutes);
    if (!Number.isSafeInteger(minutes) || minutes < 2)
      throw new Error(`--soak takes whole minutes, two or more, not ${positionals[0]}: npm run bench -- --soak 5`);
    return { chosen: [soak], pace: { quick: false, minutes }, keptIn: minutes < soakMinutes ? null : "soak.json" };
  }
  const [stray] = positionals;
  if (stray !== undefined) throw new Error(`there is nothing called ${stray}: for one benchmark, --only ${stray}`);
  if (values.profile !== undefined) {
    const pace = { quick: values.quick, profile: resolve(values.profile) };
    return { chosen: [benchmarkNamed("end-to-end")], pace, keptIn: null };
  }
  const named = values.only === undefined ? benchmarks : values.only.map(benchmarkNamed);
  if (values.guards) {
    const chosen = named.filter(({ guards }) => guards !== undefined);
    return { chosen, pace: { quick: values.quick, guards: true }, keptIn: null };
  }
  const isKept = values.only === undefined || values.keep;
  return { chosen: named, pace: { quick: values.quick }, keptIn: isKept ? "results.json" : null };
}
