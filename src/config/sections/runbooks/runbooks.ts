// Defines the `runbooks` section, and `schedules`, which names the account that runs scheduled commands.

import * as s from "../../../core/config/settings.ts";
import { digestOf } from "../../../core/json/digest.ts";
import type { Json } from "../../../core/json/json.ts";
import { normalisePlaceholders } from "../../../core/runbooks/fill.ts";
import type { Runbook } from "../../../core/runbooks/runbook.ts";
import { checkThatText, uniqueNames } from "../../checks.ts";
import { name } from "../../kinds.ts";
import { parameters, toParameters } from "./parameters.ts";
import { step, toStep } from "./step.ts";
import { placeholderProblems } from "./value-checks.ts";

const runKeywords: readonly string[] = ["runbook", "cronjob", "cronjobs", "cj"];
const version = s.kind({ type: ["string", "number"], minLength: 1, maxLength: 40 }, String);

const runbook = s.object(
  "A runbook. In its steps `{{name}}` is a parameter, `{{run}}` the run's id, and `{{requestedAt}}` when the run was requested.",
  ["name", "title", "version", "account", "steps"],
  {
    name: name("What people type after `run`: at most 30 lower-case letters, digits and dashes.", {
      pattern: "^[a-z0-9]([a-z0-9-]{0,28}[a-z0-9])?$",
      examples: ["restore-orders"],
      check: checkThatText(
        (text) => !runKeywords.includes(text),
        "has another meaning after “run”; rename the runbook.",
      ),
    }),
    title: s.text("What people see."),
    version: version("As its authors count. An approval holds for the content, whatever this says."),
    account: name("The account that runs its steps, from `accounts`.", { examples: ["runbooks"] }),
    cluster: s.text("For steps that name none. It may hold placeholders."),
    namespace: s.text("For steps that name none. It may hold placeholders.", {
      pattern: "^([a-z0-9-]|\\{\\{[^{}]+\\}\\})+$",
      examples: ["shop"],
    }),
    objectives: s.optional("What a restore is measured against.", {
      rpo: s.duration("How much data may be lost.", { examples: ["24h"] }),
      rto: s.duration("How long the restore may take.", { examples: ["30m"] }),
    }),
    parameters,
    steps: s.list("What it does, in order.", step, { minItems: 1, maxItems: 1_000 }),
    finally: s.list("Steps that follow however the others ended. They have no `undo`.", step, {
      default: [],
      maxItems: 1_000,
    }),
  },
  { check: placeholderProblems },
);

export const runbooks = s.list("Procedures that people start with `run NAME`.", runbook, {
  default: [],
  check: uniqueNames("runbook"),
});

export const schedules = s.object("Without this section only runbooks can be scheduled.", ["account"], {
  account: name("The account that scheduled commands run as, from `accounts`.", { examples: ["schedules"] }),
});

export function toRunbook(read: s.ValueOf<typeof runbook>): Runbook {
  const { cluster = null, namespace = null } = read;
  const content: Omit<Runbook, "digest"> = {
    ...read,
    parameters: toParameters(read.parameters),
    ...normalisePlaceholders({ cluster, namespace, steps: read.steps.map(toStep), finally: read.finally.map(toStep) }),
  };
  return { ...content, digest: digestOf(JSON.parse(JSON.stringify(content)) as Json) };
}
