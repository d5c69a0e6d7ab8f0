// Defines one step of a runbook: its task, its undo and its timeout.

import * as s from "../../../core/config/settings.ts";
import { at, isJsonObject, type Json, type JsonObject, listAt, numberAt, textAt } from "../../../core/json/json.ts";
import { type RiskKind, riskKinds } from "../../../core/policy/risk.ts";
import { datasetPattern } from "../../../core/records/quality.ts";
import type { RunbookStep, Task } from "../../../core/runbooks/runbook.ts";
import { hourMs } from "../../../core/time/duration.ts";
import { readDuration } from "../../../core/verbs/read-args.ts";
import { checkThatText, exactlyOne, listKeys, prefixProblemPaths } from "../../checks.ts";
import { groups, name } from "../../kinds.ts";
import { checkKnownName } from "../../suggestion.ts";
import { number } from "./parameters.ts";

const anyMap = s.kind<JsonObject>({ type: "object" });

const checkUpToADay = (fromSeconds: number) =>
  checkThatText((text) => {
    const ms = Number(readDuration(text));
    return ms >= fromSeconds * 1_000 && ms <= 24 * hourMs;
  }, `is not from ${fromSeconds}s to 24h.`);

/** The tasks that both a step and its undo can have. */
const changes = {
  command: s.text("A command of the bot, without the slash command.", {
    maxLength: 2_000,
    examples: ["restart orders"],
  }),
  manifest: anyMap("The object for `command: apply`. No Secret.", { check: objectProblems }),
  job: s.object(
    "A Job, which is followed to its end.",
    ["spec"],
    { metadata: anyMap("Its metadata. Without a name it gets one.", { default: {} }), spec: anyMap("A JobSpec.") },
    { check: jobProblems },
  ),
  create: anyMap("A whole object to create. No Secret.", { check: objectProblems }),
  http: s.object("An HTTP call.", ["endpoint", "method", "path"], {
    endpoint: name("Its name under `endpoints`.", { examples: ["cdn"] }),
    method: s.choice(["GET", "POST", "PUT", "PATCH", "DELETE"])("The method."),
    path: s.text("The path below the endpoint's address.", { pattern: "^/", examples: ["/purge"] }),
    body: anyMap("Sent as JSON."),
  }),
};
const changeKeys = ["command", "job", "create", "http"];
const change = s.object("", [], changes);

const undo = s.kind(
  {
    type: ["string", "object"],
    if: { type: "object" },
    else: { enum: ["auto"] },
    additionalProperties: false,
    properties: changes,
    check: (written) => (isJsonObject(written) ? checkOneTask("An undo", changeKeys)(written) : []),
  },
  (written) => (isJsonObject(written) ? toTask(s.readSetting(change, written)) : ("auto" as const)),
);

const metric = s.object(
  "A Prometheus query. Every series must stay within `min` and `max`.",
  ["query"],
  {
    query: s.text("PromQL.", { maxLength: 2_000 }),
    min: number("The lowest value that passes."),
    max: number("The highest value that passes."),
    for: s.duration("How long it must hold.", { default: "0s", check: checkUpToADay(0) }),
    instance: name("Which Prometheus, where there are several."),
  },
  { check: boundProblems },
);

const risk = s.kind<RiskKind>({
  type: "string",
  check: (written) => checkKnownName([], "risk", String(written), Object.keys(riskKinds)),
});

export const step = s.object(
  "A step: a name and exactly one task.",
  ["name"],
  {
    name: name("No other step of the runbook has it.", { examples: ["stop"] }),
    ...changes,
    wait: s.duration("A time to wait, at most 24h.", { check: checkUpToADay(0) }),
    metric,
    confirm: s.text("A question that a person must answer with yes."),
    approval: s.object("A further approval at this point.", ["from"], {
      count: s.whole("How many people.", { default: 1, minimum: 1, maximum: 20 }),
      from: groups("Of which groups."),
    }),
    undoOf: name("An earlier step, whose change this one takes back.", { examples: ["stop"] }),
    gate: s.text(
      "A dataset, as CLUSTER:NAMESPACE/NAME. The step waits until its gate is open. Alone, or beside a change.",
      {
        pattern: datasetPattern,
        examples: ["production:reporting/orders"],
      },
    ),
    undo: undo("What takes it back after a failure: `auto`, or one of `command`, `job`, `create` and `http`."),
    timeout: s.duration("From 1s to 24h. Default: 15m; for `confirm` and `approval` 1h.", { check: checkUpToADay(1) }),
    onFailure: s.choice(["undo", "stop", "continue"])("What the run does when this step fails.", { default: "undo" }),
    permit: s.list("Risks that it may have at its turn, beside those that were approved.", risk("A kind of risk."), {
      default: [],
    }),
  },
  { check: stepProblems },
);

function stepProblems(written: Json): readonly s.Problem[] {
  const otherKeys = ["wait", "metric", "confirm", "approval", "undoOf"];
  const checkTask = checkOneTask("Step", [...changeKeys, ...otherKeys]);
  if (at(written, "gate") === undefined) return checkTask(written);
  const [other] = listKeys(written, otherKeys);
  if (other !== undefined)
    return [{ path: ["gate"], message: `A gate can't stand beside “${other}”; give it a step of its own.` }];
  return listKeys(written, [...changeKeys, "manifest"]).length === 0 ? [] : checkTask(written);
}

export function toStep(read: s.ValueOf<typeof step>): RunbookStep {
  const task = toTask(read) ?? otherTask(read);
  const waitsForPeople = task.kind === "confirm" || task.kind === "approval";
  return {
    name: read.name,
    task,
    onFailure: read.onFailure,
    permit: read.permit,
    ...(read.gate === undefined ? {} : { gate: read.gate }),
    undo: read.undo === "auto" ? { kind: "undo-of", step: read.name } : (read.undo ?? null),
    timeoutMs: read.timeoutMs ?? (waitsForPeople ? hourMs : hourMs / 4),
  };
}

function toTask({ command, manifest, job, create, http }: s.ValueOf<typeof change>): Task | null {
  if (command !== undefined) return { kind: "command", command, manifest: manifest ?? null };
  if (job !== undefined) return { kind: "create", object: { apiVersion: "batch/v1", kind: "Job", ...job } };
  if (create !== undefined) return { kind: "create", object: create };
  return http === undefined ? null : { kind: "http", body: null, ...http };
}

function otherTask(read: s.ValueOf<typeof step>): Task {
  if (read.undoOf !== undefined) return { kind: "undo-of", step: read.undoOf };
  if (read.metric !== undefined) return { kind: "metric", min: null, max: null, instance: null, ...read.metric };
  if (read.confirm !== undefined) return { kind: "confirm", question: read.confirm };
  if (read.approval !== undefined) return { kind: "approval", ...read.approval };
  return { kind: "wait", forMs: read.waitMs ?? 0 };
}

function checkOneTask(subject: string, keys: readonly string[]): s.Check {
  return (written) =>
    at(written, "manifest") !== undefined && at(written, "command") === undefined
      ? [{ path: ["manifest"], message: "A manifest belongs to a command; write “command: apply” beside it." }]
      : exactlyOne(subject, keys)(written);
}

function boundProblems(written: Json): readonly s.Problem[] {
  if (listKeys(written, ["min", "max"]).length === 0) return [{ path: [], message: "Write “min”, “max” or both." }];
  const isEmpty = numberAt(written, -Infinity, "min") > numberAt(written, Infinity, "max");
  return isEmpty ? [{ path: ["min"], message: "“min” is above “max”, so no value passes." }] : [];
}

/** Finds the problems that don't depend on the cluster. */
function objectProblems(object: Json): readonly s.Problem[] {
  const missing = ["apiVersion", "kind"].filter((key) => textAt(object, key) === "");
  if (missing.length > 0) return missing.map((key) => ({ path: [], message: `“${key}” is missing.` }));
  const kind = textAt(object, "kind");
  if (kind.includes("{{")) return [{ path: ["kind"], message: "The kind can't hold a placeholder; write it out." }];
  if (/^secrets?(list)?$/i.test(kind)) {
    const message =
      "A runbook can't hold a Secret: approvers and the audit log would see it. Let a Job write the Secret.";
    return [{ path: ["kind"], message }];
  }
  if (kind === "Job" && textAt(object, "apiVersion") === "batch/v1") return jobProblems(object);
  return listAt(object, "items").flatMap((item, index) => prefixProblemPaths(["items", index], objectProblems(item)));
}

function jobProblems(job: Json): readonly s.Problem[] {
  const path = ["spec", "template", "spec"];
  const pod = at(job, ...path);
  const problems: s.Problem[] = [];
  if (listAt(pod, "containers").length === 0)
    problems.push({ path: [...path, "containers"], message: "A Job needs at least one container." });
  if (!["Never", "OnFailure"].includes(textAt(pod, "restartPolicy")))
    problems.push({ path: [...path, "restartPolicy"], message: "A Job needs the restartPolicy Never or OnFailure." });
  return problems;
}
