// Finds what one step has changed in a running request, and applies such changes to it again.
import type { Execution, Request, StepRecord } from "../core/records/request.ts";

export interface StepChange extends Pick<Request, "revision" | "says"> {
  readonly execution: Omit<Execution, "steps">;
  readonly stepCount: number;
  /** Each with its position in the list of steps. */
  readonly steps: readonly (readonly [number, StepRecord])[];
}

const changingFields: ReadonlySet<string> = new Set(["revision", "says", "execution"] satisfies (keyof Request)[]);

/** Returns null if the whole request must be written. Values are compared by identity, which errs on that side. */
export function findStepChange(before: Request, next: Request): StepChange | null {
  const fields = Object.keys({ ...before, ...next }) as (keyof Request)[];
  if (fields.some((field) => !changingFields.has(field) && before[field] !== next[field])) return null;
  if (before.execution === null || next.execution === null) return null;

  // What a plugin has learned is stored encrypted, with the plan.
  const hasLearned = ({ steps }: Execution): boolean => steps.some(({ learned }) => learned !== undefined);
  if (hasLearned(before.execution) || hasLearned(next.execution)) return null;

  return toStepChange(next, next.execution, before.execution.steps);
}

export function toStepChange(
  { revision, says }: Request,
  { steps, ...execution }: Execution,
  earlier: readonly StepRecord[],
): StepChange {
  const changed: [number, StepRecord][] = [];
  steps.forEach((step, position) => {
    if (step !== earlier[position]) changed.push([position, step]);
  });
  return { revision, says, execution, stepCount: steps.length, steps: changed };
}

/** `changes` are in the order of their revisions. */
export function withStepChanges(request: Request, changes: readonly StepChange[]): Request {
  const last = changes.at(-1);
  if (last === undefined) return request;

  const steps = [...(request.execution?.steps ?? [])];
  for (const change of changes) {
    for (const [position, step] of change.steps) steps[position] = step;
    steps.length = change.stepCount;
  }
  return { ...request, revision: last.revision, says: last.says, execution: { ...last.execution, steps } };
}
