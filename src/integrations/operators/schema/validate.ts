// Validates schemas and values as JSON Schema 2020-12 with ajv, which also knows OpenAPI's `nullable`.
// This module is loaded with the first manifest.

import { runInNewContext } from "node:vm";
import { Ajv2020 } from "ajv/dist/2020.js";
import { mapInSlices, yieldToEventLoop } from "../../../core/async/event-loop.ts";
import type { Json, JsonObject } from "../../../core/json/json.ts";
import { errorMessage } from "../../../core/text/error-message.ts";
import { toFaults } from "./faults.ts";
import { compilePattern, PatternBudget } from "./patterns.ts";
import { collectPatterns, type Fault, vet } from "./vet.ts";

/** References can make a small schema run for years, or in a circle. */
const timeoutMs = 2_000;

const regExp = Object.assign(
  (pattern: string) => {
    // Compiled at its first use: a schema is built without running any pattern, and a value meets few of them.
    let program: ReturnType<typeof compilePattern> | undefined;
    const test = (text: string): boolean => {
      program ??= compilePattern(pattern);
      return program.matcher(text).find();
    };
    // Ajv tells patterns apart by their text.
    return { test, toString: () => pattern };
  },
  { code: "re2js" },
);

// Strict mode would hand patterns to the native engine; `vet` does its work. Formats are annotations, as 2020-12 has it.
const options = { strict: false, allErrors: true, validateFormats: false, ownProperties: true, logger: false } as const;

/** Compiles each schema in its own Ajv instance, so that no schema can refer to another. */
function createValidator(schema: JsonObject) {
  const ajv = new Ajv2020({
    ...options,
    meta: false,
    validateSchema: false,
    inlineRefs: false,
    code: { regExp, optimize: false },
  });
  return ajv.compile(schema);
}

let metaValidator: Ajv2020 | undefined;

/** Checks the schemas of one manifest, whose patterns share a budget. It yields between patterns and between schemas. */
export function schemaChecker(): (schema: JsonObject) => Promise<readonly Fault[]> {
  const budget = new PatternBudget();
  return async (schema) => {
    await mapInSlices(collectPatterns(schema), (pattern) => budget.check([pattern]));
    await yieldToEventLoop();
    return schemaFaults(schema, budget);
  };
}

export function schemaFaults(schema: JsonObject, budget = new PatternBudget()): readonly Fault[] {
  const vetFaults = vet(schema, budget);
  if (vetFaults.length > 0) return vetFaults;
  metaValidator ??= new Ajv2020(options);
  if (metaValidator.validateSchema(schema) !== true) return toFaults(metaValidator.errors ?? [], schema);
  try {
    createValidator(schema);
    return [];
  } catch (error) {
    return [{ path: [], message: `can't be compiled (${errorMessage(error)})` }];
  }
}

/** The schema must be free of faults. No fault repeats a value. */
export function valueFaults(schema: JsonObject, value: Json): readonly Fault[] {
  const validate = createValidator(schema);
  try {
    // This is not a sandbox. It only ends synchronous work at a deadline.
    runInNewContext("check()", { check: () => validate(value) }, { timeout: timeoutMs });
  } catch {
    return [{ path: [], message: "can't be checked: its schema takes too long, or refers to itself without end" }];
  }
  return toFaults(validate.errors ?? [], value);
}
