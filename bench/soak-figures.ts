// Computes the soak's figures from its samples: how full the caches were, and what grew after that.
import { atLeast, atMost, type Figure } from "./figure.ts";
import { soakCaches } from "./soak-caches.ts";
import { median, slope } from "./statistics.ts";
import { totalOf } from "./support/work.ts";

/** The caches fill in these first minutes. All later ones count. */
export const fillMinutes = 6;

interface Heap {
  /** Alive after collection, with buffers. */
  readonly heapBytes: number;
  /** The share of machine code and bytecode. */
  readonly codeBytes: number;
}

export interface Sample {
  /** The main thread first. */
  readonly threads: readonly Heap[];
  readonly residentBytes: number;
  /** Sockets, timers and whatever else keeps a process alive. */
  readonly kinds: Readonly<Record<string, number>>;
  /** By name, the most that each cache has held so far. */
  readonly caches: Readonly<Record<string, number>>;
}

const minuteName = (index: number): string => `soak.minute-${String(index + 1).padStart(2, "0")}`;

const total = ({ threads }: Sample, key: keyof Heap): number => threads.reduce((sum, one) => sum + one[key], 0);

/** V8 goes on compiling as rarer functions become hot. That ends with the program's size, so it is reported apart. */
const dataBytes = (sample: Sample): number => total(sample, "heapBytes") - total(sample, "codeBytes");

/** V8 keeps the pages of its largest heap so far, so this rises at first although the live heap is flat. */
function residentFigures(samples: readonly Sample[]): readonly Figure[] {
  const megabytes = samples.map(({ residentBytes }) => residentBytes / 1_000_000);
  const lastHalf = megabytes.slice(Math.floor(megabytes.length / 2));
  return [
    ...megabytes.map((value, index) => ({ name: `${minuteName(index)}.resident`, value, unit: "MB" })),
    { name: "soak.resident", value: median(lastHalf), unit: "MB" },
    {
      name: "soak.resident-growth",
      value: slope(lastHalf) * 1_000,
      unit: "kB/minute",
      bound: atMost(200),
      decides: true,
    },
  ];
}

export function soakFigures(samples: readonly Sample[]): readonly Figure[] {
  const counted = samples.slice(fillMinutes);
  const growth = (name: string, bytes: (sample: Sample) => number): Figure => ({
    name: `soak.${name}`,
    value: slope(counted.map(bytes)) / 1_000,
    unit: "kB/minute",
  });
  const half = Math.ceil(counted.length / 2);
  const opened = (part: readonly Sample[]): number => median(part.map(({ kinds }) => totalOf(kinds)));
  const more = opened(counted.slice(-half)) - opened(counted.slice(0, half));
  const kinds = Object.entries(counted.at(-1)?.kinds ?? {});
  return [
    ...samples.map((sample, index) => ({
      name: `${minuteName(index)}.heap`,
      value: dataBytes(sample) / 1_000_000,
      unit: "MB",
    })),
    ...soakCaches.map(({ name, limit }) => ({
      name: `soak.full.${name}`,
      value: counted[0]?.caches[name] ?? 0,
      unit: "count",
      bound: atLeast(limit),
      decides: true,
    })),
    ...residentFigures(samples),
    ...kinds.map(([kind, count]) => ({ name: `soak.open.${kind}`, value: count, unit: "open" })),
    growth("code-growth", (sample) => total(sample, "codeBytes")),
    { ...growth("heap-growth", dataBytes), bound: atMost(50), decides: true },
    // Two come and go with what the bot does by itself.
    { name: "soak.open-growth", value: more, unit: "open", bound: atMost(2), decides: true },
  ];
}
