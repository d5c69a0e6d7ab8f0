// Hands jobs to one worker process, and replaces it when it has died, hangs, or has grown old.
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import type { Job, TestRun } from "./tracked-test.ts";

/** Tests that were cut short leave timers and servers behind. */
const maxJobs = 150;
/** For loading a file and for its hooks. */
const setUpMs = 90_000;
const wholeFileMs = 600_000;

export class Runner {
  readonly #files: readonly string[];
  readonly #env: NodeJS.ProcessEnv;
  #child: ChildProcess | null = null;
  #jobs = 0;

  /** `files` are the sources whose guards get a switch. */
  constructor(files: readonly string[], env: NodeJS.ProcessEnv) {
    this.#files = files;
    this.#env = env;
  }

  /** Empty if the process died or hung. */
  async run(job: Job): Promise<readonly TestRun[]> {
    if (this.#jobs >= maxJobs) this.stop();
    const child = this.#child ?? (await this.#start());
    this.#jobs += 1;
    child.send(job);
    const runs = await answerOf(child, job.timeoutMs === undefined ? wholeFileMs : job.timeoutMs + setUpMs);
    if (runs === null) this.stop();
    return runs ?? [];
  }

  stop(): void {
    try {
      // The whole group: tests start programs.
      if (this.#child?.pid !== undefined) process.kill(-this.#child.pid, "SIGKILL");
    } catch {
      // It has ended by itself.
    }
    this.#child = null;
    this.#jobs = 0;
  }

  async #start(): Promise<ChildProcess> {
    const child = fork(new URL("./worker.ts", import.meta.url), this.#files, {
      env: this.#env,
      execArgv: ["--min-semi-space-size=16", "--max-semi-space-size=64"],
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      detached: true,
    });
    this.#child = child.on("error", () => undefined);
    if ((await answerOf(child, setUpMs)) === null) throw new Error("The test process did not start.");
    return child;
  }
}

async function answerOf(child: ChildProcess, withinMs: number): Promise<readonly TestRun[] | null> {
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), withinMs);
  const answer = once(child, "message", over).then(([runs]) => runs as TestRun[]);
  const exit = once(child, "exit", over).then(() => null);
  try {
    return await Promise.race([answer.catch(() => null), exit.catch(() => null)]);
  } finally {
    clearTimeout(timer);
    over.abort();
  }
}

/** Each runner takes the next item when it is free. */
export async function shareOut<T>(
  items: readonly T[],
  runners: readonly Runner[],
  work: (item: T, runner: Runner) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  await Promise.all(
    runners.map(async (runner) => {
      for (const item of queue) await work(item, runner);
    }),
  );
}
