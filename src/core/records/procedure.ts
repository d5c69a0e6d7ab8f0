// A procedure: steps that people approve once, and that the bot then plans and carries out one by one.
import type { RequestId } from "../ids.ts";
import type { StepQuestion } from "../policy/policy.ts";
import type { RiskKind } from "../policy/risk.ts";
import type { Objectives, Pause, Runbook, RunbookStep } from "../runbooks/runbook.ts";
import type { Timing } from "../time/timing.ts";

/** In a plan: it starts a run, or with `repeat` a schedule. */
export interface ProcedureChange {
  readonly kind: "procedure";
  readonly title: string;
  /** null of a single command on a schedule, and of steps that a verb has put together. */
  readonly runbook: Pick<Runbook, "name" | "version" | "digest"> | null;
  readonly values: Readonly<Record<string, string>>;
  readonly account: string;
  /** In the order in which they can come: the steps, their undos in reverse, then what always runs. */
  readonly steps: readonly ApprovedStep[];
  readonly objectives: Objectives;
  readonly repeat: Repeat | null;
}

export interface Repeat {
  /** With its targets in full. */
  readonly command: string;
  readonly timing: Timing;
  readonly endsAt: number;
  /** After an outage. */
  readonly missed: "skip" | "catch-up";
  /** A calendar of the policy, on whose days it does not act. */
  readonly except: string | null;
  readonly replaces: RequestId | null;
  /** Its first times, as of the request. */
  readonly times: readonly number[];
}

/** A command, taken apart. `{{run}}` may stand in its texts. */
export interface Command {
  readonly verb: string;
  readonly typed: Readonly<Record<string, string>>;
  readonly cluster: string | null;
  readonly namespace: string | null;
}

export type Work =
  | { readonly kind: "command"; readonly command: Command }
  | { readonly kind: "undo-of"; readonly position: number }
  /** Until a schedule's time to go back. */
  | { readonly kind: "until-back" }
  | Pause;

export interface Step extends Pick<RunbookStep, "name" | "timeoutMs" | "onFailure" | "gate"> {
  readonly role: "step" | "undo" | "finally";
  /** Of an undo: the position of the step that it takes back. */
  readonly of?: number;
  readonly work: Work;
  /** What it does, whatever the day. */
  readonly says: string;
  /** Those that it may have at its turn. */
  readonly risks: readonly RiskKind[];
}

export interface ApprovedStep extends Step {
  /** Which objects, clusters and systems it may change, each with its uid. */
  readonly reach: readonly string[];
  /** What it would do now. For showing only. */
  readonly today: string;
  /** What the policy is asked; null where it neither reads nor changes anything. */
  readonly asks: StepQuestion | null;
  /** The same under the other verbs whose rules hold for it. */
  readonly alsoAsks?: readonly StepQuestion[];
}

/** On whatever a run creates: its undo deletes nothing else. */
export const runLabel = "countersign.dev/run";
