// Fills in a runbook's parameters, and flattens it into one list of steps that a run goes through in order.

import { stepTitle } from "../../changes/runbook.ts";
import { type JsonObject, mapAt, numberAt, textAt } from "../../core/json/json.ts";
import { type Command, runLabel, type Step, type Work } from "../../core/records/planned-runbook.ts";
import { hintOf, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { fillPlaceholders } from "../../core/runbooks/fill.ts";
import type { Pause, Runbook, RunbookStep, Task } from "../../core/runbooks/runbook.ts";
import { counted } from "../../core/text/plural.ts";
import { formatDuration } from "../../core/time/duration.ts";
import { checkKeyValues, formatKeyValues, splitKeyValues } from "../../core/verbs/key-values.ts";
import { commandText, keyValuesParam, type Parsed, type Verbs } from "../../dispatch/api/arguments.ts";
import { parseStepCommand } from "../../language/parse/step-command.ts";
import { formatBounds } from "./metric.ts";
import { createStep } from "./model/step-verbs.ts";

interface FillContext {
  readonly runbook: Runbook;
  readonly values: Readonly<Record<string, string>>;
  readonly verbs: Verbs;
}

export function buildSteps(context: FillContext): readonly Step[] | Refusal {
  const { runbook } = context;
  const declared: readonly (RunbookStep & Pick<Step, "role" | "of">)[] = [
    ...runbook.steps.map((step) => ({ ...step, role: "step" as const })),
    ...runbook.steps
      // An undo step must not wait for the gate, which may have closed.
      .flatMap(({ gate: _, ...step }, of) =>
        step.undo === null ? [] : [{ ...step, task: step.undo, role: "undo" as const, of }],
      )
      .reverse(),
    ...runbook.finally.map((step) => ({ ...step, role: "finally" as const })),
  ];
  const positions = new Map(declared.flatMap(({ name, role }, at) => (role === "undo" ? [] : [[name, at] as const])));
  const steps: Step[] = [];
  for (const { task, undo: _, permit, ...step } of declared) {
    const built = buildWork(task, { ...context, positions, position: steps.length, timeoutMs: step.timeoutMs });
    if (isRefusal(built)) return stepRefusal(step, built);
    steps.push({ ...step, ...built, says: describeWithGate(built, step.gate), risks: permit });
  }
  return steps;
}

export function stepRefusal(step: Pick<Step, "name" | "role">, given: Refusal): Refusal {
  const { code, cause, message, isRetryable, byOthers } = given;
  // A missing parameter opens the form. An argument that a step lacks is for its author to fix.
  const refusal = refuse(
    code === "missing-argument" ? "bad-argument" : code,
    `Step “${stepTitle(step)}”: ${message}`,
    hintOf(given),
  );
  // The hint is repeated, so the facts from which advice is added to it stay.
  const kept = given.details?.filter(({ kind }) => kind === "missing-right" || kind === "wrong-value") ?? [];
  return { ...refusal, cause, isRetryable, byOthers, details: [...kept, { kind: "runbook-step" }] };
}

interface StepFillContext extends FillContext {
  readonly positions: ReadonlyMap<string, number>;
  readonly position: number;
  readonly timeoutMs: number;
}

type BuiltWork = Pick<Step, "work" | "says">;

function buildWork(declared: Task, context: StepFillContext): BuiltWork | Refusal {
  const { values, runbook } = context;
  const place = fillPlaceholders({ cluster: runbook.cluster, namespace: runbook.namespace }, values);
  const command = (verb: string, typed: Command["typed"]): Work => ({
    kind: "command",
    command: { verb, typed, ...place },
  });
  if (declared.kind === "command") return commandWork(declared, context, place);
  const task = fillPlaceholders(declared, values);
  switch (task.kind) {
    case "create": {
      const object = withDefaults(task.object, context);
      const message = `create ${textAt(object, "kind")} ${textAt(object, "metadata", "name").replace("{{run}}", "RUN")}`;
      return { work: command(createStep.name, { manifest: JSON.stringify(object) }), says: message };
    }
    case "http": {
      const { method, path, endpoint: instance, body } = task;
      const bodyArg = body === null ? {} : { body: JSON.stringify(body) };
      const message = `call ${instance}: ${[method, path, ...Object.values(bodyArg)].join(" ")}`;
      return { work: command("call", { method, path, instance, ...bodyArg }), says: message };
    }
    case "undo-of":
      return {
        work: { kind: "undo-of", position: context.positions.get(task.step) ?? -1 },
        says: `take “${task.step}” back`,
      };
    default:
      return { work: task, says: formatPause(task) };
  }
}

/** Parses the command before its placeholders are filled, so that no value becomes a flag or an extra word. */
function commandWork(
  { command: text, manifest }: Extract<Task, { kind: "command" }>,
  { verbs, values }: StepFillContext,
  place: Pick<Command, "cluster" | "namespace">,
): BuiltWork | Refusal {
  const parsed = parseStepCommand(text, verbs);
  if (isRefusal(parsed)) return parsed;
  const filled = fillPlaceholders(
    { typed: { ...parsed.typed }, cluster: parsed.cluster, namespace: parsed.namespace },
    values,
  );
  const pairs = fillPairs(parsed, values);
  if (isRefusal(pairs)) return pairs;
  // A freeze has its own syntax for naming a place.
  const defaults = parsed.action.name === "freeze" ? filled : place;
  const command = {
    verb: parsed.action.name,
    typed: {
      ...filled.typed,
      ...pairs,
      ...(manifest === null ? {} : { manifest: JSON.stringify(fillPlaceholders(manifest, values)) }),
    },
    cluster: filled.cluster ?? defaults.cluster,
    namespace: filled.namespace ?? defaults.namespace,
  };
  const hasPairs = Object.keys(pairs).length > 0;
  const shown = hasPairs
    ? commandText(parsed.action, command.typed, { place: filled, reason: fillPlaceholders(parsed.reason, values) })
    : fillPlaceholders(text, values);
  return { work: { kind: "command", command }, says: shown };
}

/** A Job gets the step's deadline, so that the cluster ends it even while the bot is down. */
function withDefaults(object: JsonObject, { runbook, position, timeoutMs }: StepFillContext): JsonObject {
  const labels = { ...mapAt(object, "metadata", "labels"), [runLabel]: "{{run}}" };
  const metadata = { name: `${runbook.name}-{{run}}-s${position + 1}`, ...mapAt(object, "metadata"), labels };
  if (object.kind !== "Job" || object.apiVersion !== "batch/v1") return { ...object, metadata };
  const seconds = timeoutMs / 1_000;
  const activeDeadlineSeconds = Math.min(seconds, numberAt(object, seconds, "spec", "activeDeadlineSeconds"));
  return { ...object, metadata, spec: { backoffLimit: 0, ...mapAt(object, "spec"), activeDeadlineSeconds } };
}

function describeWithGate({ work, says }: BuiltWork, gate: string | undefined): string {
  if (gate === undefined) return says;
  return `${work.kind === "wait" ? "wait until" : `${says}, once`} the gate of ${gate} is open`;
}

function formatPause(pause: Pause): string {
  switch (pause.kind) {
    case "wait":
      return `wait ${formatDuration(pause.forMs)}`;
    case "confirm":
      return `ask “${pause.question}”`;
    case "approval":
      return `wait for ${counted(pause.count, "approval")} from ${pause.from.join(" or ")}`;
    case "metric":
      return `${pause.query} must be ${formatBounds(pause)}${pause.forMs > 0 ? ` for ${formatDuration(pause.forMs)}` : ""}`;
  }
}

/**
 * Fills a runbook's parameters into the KEY=VALUE pairs of a step, so that a parameter stays a part of one value.
 * Returns the filled argument by its parameter's name. It is empty for a command without pairs.
 */
export function fillPairs(
  { action, typed }: Parsed,
  values: Readonly<Record<string, string>>,
): Parsed["typed"] | Refusal {
  const key = keyValuesParam(action);
  const text = key === null ? undefined : typed[key];
  if (key === null || text === undefined) return {};
  const pairs = splitKeyValues(text);
  if (isRefusal(pairs)) return pairs;
  const filled = fillPlaceholders(pairs, values);
  return checkKeyValues(filled) ?? { [key]: formatKeyValues(filled) };
}
