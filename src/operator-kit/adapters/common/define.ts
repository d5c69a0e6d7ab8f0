// Makes an adapter from a platform's three calls, and adds the rules that hold for every platform.
import { at, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { Adapter } from "../../adapter.ts";
import type { ApplyCall, Call, Handle, Observed, Operator, Refused, Unknown } from "../../operator.ts";
import { refused, type Started, unknown } from "./answers.ts";
import type { Reply } from "./platform.ts";
import { networkVariables, type ReadVariable } from "./variables.ts";

/** A handle holds everything needed to find its run, because the resource's spec may have changed since the start. */
interface Runs {
  /** `refused` means that this attempt started nothing. */
  start(spec: JsonObject, call: ApplyCall): Promise<Started | Refused | Unknown>;
  look(handle: Handle, call: Call): Promise<Observed | Refused | Unknown>;
  cancel(handle: Handle, call: Call): Promise<Reply | Refused>;
}

export interface Definition extends Omit<Adapter, "open"> {
  runs(env: ReadVariable, now: () => number): Runs;
}

export interface PlatformAdapter extends Adapter {
  open(env: ReadVariable, now?: () => number): Operator;
}

export function defineAdapter({ runs, ...description }: Definition): PlatformAdapter {
  return {
    ...description,
    variables: { ...description.variables, ...networkVariables },
    open: (env, now = Date.now) => createOperator(description, runs(env, now)),
  };
}

export function buildSpecSchema(title: string, required: readonly string[], properties: JsonObject): JsonObject {
  const $schema = "https://json-schema.org/draft/2020-12/schema";
  return { $schema, title, type: "object", additionalProperties: false, required, properties };
}

function createOperator({ type, specSchema }: Pick<Adapter, "type" | "specSchema">, runs: Runs): Operator {
  return {
    type,
    specSchema,
    async apply({ spec }, call) {
      const answer = checkSpec(specSchema, spec) ?? (await runs.start(spec, call));
      if (answer.kind === "started") return answer;
      if (answer.kind === "unknown") return unknown(answer.says);
      // A refusal of this attempt does not show whether the earlier one started.
      return call.isRepeat
        ? unknown(`${answer.says} An earlier attempt may have started a run.`)
        : refused(answer.says);
    },
    async query(_, handle, call) {
      const status = await runs.look(handle, call);
      return status.kind === "observed" ? status : unknown(status.says);
    },
    async remove(_, handle, call) {
      const reply = await runs.cancel(handle, call);
      if (reply.kind === "answer") return { kind: "accepted" };
      if (reply.kind === "unknown") return unknown(reply.says);
      // Platforms refuse to cancel a run that has ended.
      const status = await runs.look(handle, call);
      const hasEnded = status.kind === "observed" && status.runtime !== "pending" && status.runtime !== "running";
      return hasEnded ? { kind: "accepted" } : refused(reply.says);
    },
  };
}

/** The bot checks a spec only against the registered schema, so values that go into a URL path are checked again here. */
function checkSpec(schema: JsonObject, spec: JsonObject): Refused | null {
  for (const [name, property] of Object.entries(mapAt(schema, "properties"))) {
    const value = at(spec, name);
    const pattern = textAt(property, "pattern");
    const isValid =
      value === undefined
        ? !listAt(schema, "required").includes(name)
        : textAt(property, "type") === "integer"
          ? Number.isSafeInteger(value)
          : pattern === "" || (typeof value === "string" && new RegExp(pattern, "u").test(value));
    const problem = value === undefined ? "is missing" : `can't be ${JSON.stringify(value).slice(0, 80)}`;
    if (!isValid) return refused(`spec.${name} ${problem}. ${textAt(property, "description")}`);
  }
  const unknownKey = Object.keys(spec).find((name) => at(schema, "properties", name) === undefined);
  return unknownKey === undefined ? null : refused(`spec.${unknownKey} is not a key that this operator knows.`);
}
