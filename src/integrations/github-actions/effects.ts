// Re-runs, cancels or approves a GitHub Actions run for an approved request, by one call that is never retried.
import { type Json, numberAt, textAt } from "../../core/json/json.ts";
import type { Effect, EffectKey, EffectMethods, EffectState } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { chooseRepository, type GitHub, type Repository } from "./client.ts";
import { dispatchEffect } from "./dispatch.ts";
import { type Run, readRun } from "./runs.ts";
import { stillWaits } from "./waiting.ts";
import { watchRun } from "./watch.ts";

export function effects(github: GitHub): EffectMethods {
  return {
    open(change, key) {
      const repo = chooseRepository(github, textAt(change.input, "repository"));
      if (isRefusal(repo)) return null;
      if (change.effect === "workflow-run") return dispatchEffect(repo, change.input, key);
      const call = buildRunCall(repo, change, key);
      if (call === null) return null;
      const id = numberAt(change.input, 0, "run");
      return {
        retry: "never",
        async readState() {
          const run = await readRun(repo, id);
          return isRefusal(run) ? run : call.judge(run);
        },
        send: (deadlineMs) =>
          repo.post(`/actions/runs/${id}/${call.path}`, call.body ?? {}, AbortSignal.timeout(deadlineMs)),
        follow: watchRun(repo, {
          find: () => readRun(repo, id, call.attempt),
          wanted: call.path === "cancel" ? "cancelled" : "success",
        }),
      } satisfies Effect;
    },
  };
}

interface RunCall {
  readonly path: string;
  readonly body?: Json;
  /** The attempt whose end counts. */
  readonly attempt: number;
  judge(run: Run): EffectState | Promise<EffectState | Refusal>;
}

function buildRunCall(repo: Repository, { effect, input, foundBy }: EffectChange, key: EffectKey): RunCall | null {
  const attempt = numberAt(input, 0, "attempt");
  switch (effect) {
    case "workflow-rerun":
      return {
        path: input.jobs === "failed" ? "rerun-failed-jobs" : "rerun",
        attempt: attempt + 1,
        judge: (run) => (run.attempt === attempt ? "undone" : "done"),
      };
    case "workflow-cancel":
      return {
        path: "cancel",
        attempt,
        judge(run) {
          if (run.attempt !== attempt) return "other";
          if (!run.isOver) return "undone";
          return run.state === "cancelled" ? "done" : "other";
        },
      };
    case "workflow-deploy":
      return {
        path: "deployment_protection_rule",
        attempt,
        body: {
          environment_name: textAt(input, "environment"),
          state: "approved",
          comment: `Countersign: approved in request ${key.replace(/-\d+$/, "")}.`,
        },
        async judge(run) {
          if (run.attempt !== attempt) return "other";
          const isWaiting = await stillWaits({ repo, run }, foundBy);
          return isRefusal(isWaiting) ? isWaiting : isWaiting ? "undone" : "done";
        },
      };
    default:
      return null;
  }
}
