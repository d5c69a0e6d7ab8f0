// Holds bursts to the six points, counts how releases ended, and prints both.

import { checkBlame, type Outcome, outcomeOf, releaseEnds, releaseGroups } from "./oracle/blame.ts";
import { type Burst, written } from "./oracle/burst.ts";
import { checkHarm } from "./oracle/harm.ts";
import { checkPromises } from "./oracle/promises.ts";
import { checkReturns } from "./oracle/returns.ts";
import { checkUndos } from "./oracle/undos.ts";
import { checkVerified } from "./oracle/verified.ts";

const points = [checkPromises, checkHarm, checkBlame, checkUndos, checkReturns, checkVerified];

interface Violation {
  readonly kind: string;
  readonly about: string;
}

export function violationsOf(burst: Burst): readonly Violation[] {
  const found = points.flatMap((check, index) =>
    [...check(burst)].map(([kind, { title }]) => ({ kind: `point ${index + 1}: ${kind}`, about: title })),
  );
  return [...found, ...burst.faults.slice(0, 1).map((about) => ({ kind: "the bot logs a fault", about }))];
}

const seedsOf = (all: readonly { seed: number }[]): string =>
  [...new Set(all.map(({ seed }) => seed))].slice(0, 8).join(", ");

export class Report {
  readonly violations: (Violation & { readonly seed: number })[] = [];
  readonly #outcomes: (Outcome & { readonly seed: number })[] = [];

  add(seed: number, bursts: readonly Burst[]): void {
    for (const burst of bursts) {
      this.violations.push(...violationsOf(burst).map((violation) => ({ ...violation, seed })));
      this.#outcomes.push(...written(burst, "release").map((release) => ({ ...outcomeOf(burst, release), seed })));
    }
  }

  count(group: Outcome["group"], end?: Outcome["end"]): number {
    return this.#outcomes.filter((one) => one.group === group && (end ?? one.end) === one.end).length;
  }

  /** At least 19 of 20 lone bad releases are undone. */
  get undoesEnough(): boolean {
    return 20 * this.count("bad, alone", "undone") >= 19 * this.count("bad, alone");
  }

  toString(): string {
    const row = (name: string, cells: readonly unknown[]) =>
      name.padEnd(32) + cells.map((cell) => String(cell).padStart(13)).join("");
    const missed = this.#outcomes.filter(({ group, end }) => group === "bad, alone" && end !== "undone");
    const silent = this.#outcomes.filter(({ group, end }) => group.startsWith("bad") && end === "silent");
    const kinds = [...Map.groupBy(this.violations, ({ kind }) => kind)];
    return [
      row("releases", ["all", ...releaseEnds]),
      ...releaseGroups.map((group) =>
        row(
          group,
          [undefined, ...releaseEnds].map((end) => this.count(group, end)),
        ),
      ),
      `Seeds with a lone bad release that was not undone: ${seedsOf(missed) || "none"}`,
      `Seeds with a silent bad release: ${seedsOf(silent) || "none"}`,
      `Violations: ${this.violations.length}`,
      ...kinds.map(([kind, all]) => `  ${kind}: ${all.length} (seeds ${seedsOf(all)})`).sort(),
    ].join("\n");
  }
}
