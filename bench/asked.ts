// Parses the benchmark command line: which benchmarks run, in which mode, and where results are saved.
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import {
  type Benchmark,
  type BenchOptions,
  benchmarkNamed,
  benchmarks,
  soak,
  soakMinutes,
  soakSpeed,
} from "./benchmark.ts";
import { fillMinutes } from "./soak-figures.ts";

export interface BenchArgs {
  readonly chosen: readonly Benchmark[];
  readonly pace: BenchOptions;
  /** The file in this folder, or null where a part was only looked at. */
  readonly keptIn: "results.json" | "soak.json" | null;
}

export const usage = `npm run bench                every benchmark
--only NAME        only this one; may be repeated
--keep             saves the figures of --only or --quick
--quick            fewer rounds
--guards           only counts and memory, as in CI
--soak [MINUTES]   memory over time, with --speed N for its clock
--sizes N,N        only apply, with these numbers of objects
--profile FOLDER   CPU profiles of the end-to-end load or of --sizes, or heap snapshots of the soak`;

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
      sizes: { type: "string" },
      soak: { type: "boolean", default: false },
      speed: { type: "string" },
    },
  });
  if (values.soak) return soakArgs(positionals[0], values);
  const [stray] = positionals;
  if (stray !== undefined) throw new Error(`there is nothing called ${stray}: for one benchmark, --only ${stray}`);
  if (values.sizes !== undefined) return applyArgs(values.sizes, values.profile);
  if (values.profile !== undefined) {
    const pace = { quick: values.quick, profile: resolve(values.profile) };
    return { chosen: [benchmarkNamed("end-to-end")], pace, keptIn: null };
  }
  const named = values.only === undefined ? benchmarks : values.only.map(benchmarkNamed);
  if (values.guards) {
    const chosen = named.filter(({ guards }) => guards !== undefined);
    return { chosen, pace: { quick: values.quick, guards: true }, keptIn: null };
  }
  const isKept = (values.only === undefined && !values.quick) || values.keep;
  return { chosen: named, pace: { quick: values.quick }, keptIn: isKept ? "results.json" : null };
}

function applyArgs(list: string, profile: string | undefined): BenchArgs {
  const sizes = [...new Set(list.split(",").map(Number))].toSorted((a, b) => a - b);
  if (!sizes.every((size) => Number.isSafeInteger(size) && size >= 1 && size <= 1_000))
    throw new Error(`--sizes takes numbers from 1 to 1000, not ${list}: npm run bench -- --sizes 10,100`);
  const pace = { quick: false, sizes, ...(profile !== undefined && { profile: resolve(profile) }) };
  return { chosen: [benchmarkNamed("apply")], pace, keptIn: null };
}

/** The slope of a shorter soak is too uncertain to be saved, and snapshots add to the peak of memory. */
function soakArgs(
  length: string | undefined,
  flags: { readonly speed?: string; readonly profile?: string },
): BenchArgs {
  const [minutes, speed] = [Number(length ?? soakMinutes), Number(flags.speed ?? soakSpeed)];
  if (!Number.isSafeInteger(minutes) || minutes < fillMinutes + 2)
    throw new Error(
      `--soak takes whole minutes, ${fillMinutes + 2} or more, not ${length}: npm run bench -- --soak 15`,
    );
  if (!Number.isSafeInteger(speed) || speed < 1)
    throw new Error(`--speed takes a whole number, 1 or more, not ${flags.speed}: npm run bench -- --soak --speed 2`);
  const pace = { quick: false, minutes, speed };
  if (flags.profile !== undefined)
    return { chosen: [soak], pace: { ...pace, profile: resolve(flags.profile) }, keptIn: null };
  return { chosen: [soak], pace, keptIn: minutes < soakMinutes ? null : "soak.json" };
}
