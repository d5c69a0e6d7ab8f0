// Implements the Manifests port: parses one text at a time in a worker thread, with a deadline.
import { Worker } from "node:worker_threads";
import { threadEnv } from "../../core/async/thread-env.ts";
import type { ManifestDocument, Manifests, SyntaxProblem } from "../../core/ports/manifests.ts";
import type { YamlNode } from "../../core/ports/yaml-outline.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defaultLimits, type ManifestLimits, parseDeadlineMs, sizeWithoutIndent } from "./limits.ts";
import type { Job } from "./worker.ts";

export interface OpenManifests extends Manifests {
  /** Stops the worker. A text that is being parsed is refused as too slow. */
  close(): Promise<void>;
}

/** The worker starts with the first text and is reused. If it was too slow or died, the next text starts a new one. */
export function openManifests(overrides: Partial<ManifestLimits> = {}): OpenManifests {
  const limits = { ...defaultLimits, ...overrides };
  let worker: Worker | null = null;
  let lastJob: Promise<unknown> = Promise.resolve();

  const runJob = async <T>(job: Job): Promise<T | Refusal> => {
    worker ??= startWorker();
    const answer = await sendJob<T>(worker, job);
    if (answer.kind === "answer") return answer.answer;
    const lostWorker = worker;
    worker = null;
    await lostWorker.terminate();
    return answer.refusal;
  };
  const enqueue = <T>(job: Job): Promise<T | Refusal> => {
    const answer = lastJob.then(() => runJob<T>(job));
    lastJob = answer.catch(() => undefined);
    return answer;
  };

  return {
    read(text, as = "objects") {
      const bytes = sizeWithoutIndent(text);
      if (bytes > limits.bytes) return Promise.resolve(tooLarge(bytes, limits));
      return enqueue<readonly ManifestDocument[]>({ text, limits, as });
    },
    async linesOf(text, index, fields) {
      const lines = await enqueue<readonly (number | null)[]>({ text, limits, asked: { index, fields } });
      return isRefusal(lines) ? fields.map(() => null) : lines;
    },
    outline(text) {
      const bytes = sizeWithoutIndent(text);
      if (bytes > limits.bytes) return Promise.resolve(tooLarge(bytes, limits));
      return enqueue<readonly YamlNode[] | null>({ text, limits, isOutline: true });
    },
    findSyntaxError(text) {
      const bytes = sizeWithoutIndent(text);
      if (bytes > limits.bytes) return Promise.resolve(tooLarge(bytes, limits));
      return enqueue<SyntaxProblem | null>({ text, limits, isSyntaxCheck: true });
    },
    async close() {
      const open = worker;
      worker = null;
      await open?.terminate();
    },
  };
}

function startWorker(): Worker {
  const file = import.meta.url.endsWith(".ts") ? "./worker.ts" : "./worker.js";
  const worker = new Worker(new URL(file, import.meta.url), {
    // A document needs some 60 times its size, and clusters accept none above 3 MB. This backs up the other limits.
    resourceLimits: { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 32, stackSizeMb: 4 },
    env: threadEnv(),
  });
  worker.unref();
  return worker;
}

type Outcome<T> =
  { readonly kind: "answer"; readonly answer: T } | { readonly kind: "lost"; readonly refusal: Refusal };

function sendJob<T>(worker: Worker, job: Job): Promise<Outcome<T>> {
  const deadlineMs = parseDeadlineMs(job.text, job.limits);
  return new Promise((resolve) => {
    const end = (outcome: Outcome<T>) => {
      clearTimeout(timer);
      worker.off("message", onMessage).off("error", onLost).off("exit", onLost);
      resolve(outcome);
    };
    const onMessage = (answer: T) => end({ kind: "answer", answer });
    const onLost = () => end({ kind: "lost", refusal: tooSlow(deadlineMs) });
    const cpuAtStart = process.cpuUsage();
    // A throttled process is slow with every text, so only the time in which it ran counts against this one.
    const onDue = () => {
      const { user, system } = process.cpuUsage(cpuAtStart);
      const leftMs = deadlineMs - (user + system) / 1_000;
      if (leftMs > 0) timer = setTimeout(onDue, leftMs);
      else onLost();
    };
    let timer = setTimeout(onDue, deadlineMs);
    worker.on("message", onMessage).on("error", onLost).on("exit", onLost);
    worker.postMessage(job);
  });
}

function tooLarge(bytes: number, limits: ManifestLimits): Refusal {
  return refuse(
    "manifest-too-large",
    `The manifest has ${bytes} bytes, its indentation left out; ${limits.bytes} are allowed.`,
    "Send it in several requests, or raise limits.manifestBytes in the configuration.",
  );
}

function tooSlow(deadlineMs: number): Refusal {
  return refuse(
    "slow-manifest",
    `The manifest took more than ${deadlineMs / 1_000} s, or more memory than allowed, to read.`,
    "Send less in one request, without aliases.",
  );
}
