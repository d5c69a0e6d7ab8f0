// Lets one walk over a large value run either at once, or in slices between which other work runs.
// Generators would do the same, and double the cost of the many small walks.

import { timeSlices } from "./event-loop.ts";

/** Work that is not done yet: each item is visited in order, and then their results are joined. */
class Branch<Result> {
  readonly count: number;
  readonly visit: (index: number) => Steps<unknown>;
  readonly join: (results: unknown[]) => Result;

  constructor(count: number, visit: (index: number) => Steps<unknown>, join: (results: unknown[]) => Result) {
    this.count = count;
    this.visit = visit;
    this.join = join;
  }
}

/** A result, or the work that gives it. */
export type Steps<Result> = Result | Branch<Result>;

export function mapSteps<Item, Part, Result>(
  items: readonly Item[],
  visit: (item: Item, index: number) => Steps<Part>,
  join: (parts: Part[]) => Result,
): Steps<Result> {
  return new Branch(items.length, (index) => visit(items[index] as Item, index), join as (parts: unknown[]) => Result);
}

export function flatMapSteps<Item, Part>(
  items: readonly Item[],
  visit: (item: Item) => Steps<readonly Part[]>,
): Steps<readonly Part[]> {
  return mapSteps(items, visit, (lists: (readonly Part[])[]) => {
    // `flat` takes several times as long.
    const all: Part[] = [];
    for (const list of lists) for (const part of list) all.push(part);
    return all;
  });
}

export function afterSteps<Part, Result>(steps: Steps<Part>, next: (part: Part) => Result): Steps<Result> {
  if (!(steps instanceof Branch)) return next(steps);
  return new Branch(steps.count, steps.visit, (results) => next(steps.join(results)));
}

export function atOnce<Result>(steps: Steps<Result>): Result {
  if (!(steps instanceof Branch)) return steps;

  const results: unknown[] = [];
  for (let index = 0; index < steps.count; index += 1) results.push(atOnce(steps.visit(index)));
  return steps.join(results);
}

/** `start` is a function, since listing the keys of a large map takes a slice's time already. */
export async function inSlices<Result>(start: () => Steps<Result>): Promise<Result> {
  const pause = timeSlices();
  return runWithPauses(start(), pause);
}

async function runWithPauses<Result>(steps: Steps<Result>, pause: () => Promise<void>): Promise<Result> {
  await pause();
  if (!(steps instanceof Branch)) return steps;

  const results: unknown[] = [];
  for (let index = 0; index < steps.count; index += 1) results.push(await runWithPauses(steps.visit(index), pause));
  const result = steps.join(results);
  await pause();
  return result;
}
