// What test files get for `node:test` in a mutation run: it runs only the chosen test, and records the guards that each test sets off.
import { test as plainTest, type TestContext, type TestOptions } from "node:test";

export * from "node:test";

export interface Job {
  readonly file: string;
  /** Absent: all tests of the file. */
  readonly test?: string;
  /** The id of the guard to disable. */
  readonly mutant?: string;
  /** After this long the test fails: without its guard, the answer that it waits for may never come. */
  readonly timeoutMs?: number;
}

export interface TestRun {
  /** With `#2` for the second of that name in its file. */
  readonly test: string;
  readonly ms: number;
  /** The ids of the guards that held something back. Only for these can a disabled guard make a difference. */
  readonly fired: readonly string[];
  readonly error: string | null;
}

type Body = (t: TestContext) => unknown;

let job: Job = { file: "" };
let runs: TestRun[] = [];
const names = new Map<string, number>();
const fired = new Set<string>();

/** Returns the list to which each test of the job adds itself when it ends. */
export function beginJob(next: Job): readonly TestRun[] {
  job = next;
  runs = [];
  names.clear();
  fired.clear();
  return runs;
}

/** Each guard's condition goes through this. */
export function evaluateGuard(id: string, disabled: boolean | null, value: unknown): unknown {
  // An async function may return its last operand without `await`.
  if (value instanceof Promise) return value.then((one) => evaluateGuard(id, disabled, one));
  if (disabled === null ? value === null || value === undefined : Boolean(value) === disabled) return value;
  fired.add(id);
  return id === job.mutant ? disabled : value;
}

export function test(name: string, ...rest: [Body] | [TestOptions, Body]): Promise<void> {
  const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest;
  const count = (names.get(name) ?? 0) + 1;
  names.set(name, count);
  const key = count === 1 ? name : `${name} #${count}`;
  if (job.test !== undefined && job.test !== key) return Promise.resolve();
  const own = runs;
  return plainTest(name, options, async (t) => {
    const began = performance.now();
    // A failed subtest throws nothing.
    let ofSubtest: string | null = null;
    t.afterEach((subtest) => {
      if (subtest.error !== null) ofSubtest ??= String(subtest.error);
    });
    const error = (await settle(async () => body(t), job.timeoutMs)) ?? ofSubtest;
    own.push({ test: key, ms: Math.round(performance.now() - began), fired: [...fired], error });
    fired.clear();
  });
}

export const it = test;

/** The error's text, or null. */
function settle(work: () => Promise<unknown>, timeoutMs: number | undefined): Promise<string | null> {
  return new Promise((resolve) => {
    const timer = timeoutMs === undefined ? undefined : setTimeout(resolve, timeoutMs, "It did not end in time.");
    work()
      .then(() => resolve(null))
      .catch((error: unknown) => resolve(String(error).slice(0, 2_000)))
      .finally(() => clearTimeout(timer));
  });
}
