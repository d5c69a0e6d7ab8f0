// Registers, changes or deletes an operator in the registry for an approved request, by compare-and-set.
import { digestOf } from "../../core/json/digest.ts";
import { type Json, type JsonObject, mapAt } from "../../core/json/json.ts";
import type { Effect, SendOutcome } from "../../core/ports/effects.ts";
import type { EffectChange } from "../../core/records/plan.ts";
import { isRefusal, refuse } from "../../core/refusal.ts";
import type { Connected } from "../system/over-nats.ts";
import { natsTitle, refuseOnBrokerFailure } from "./broker-refusals.ts";
import { checkCanDelete, checkCanRegister } from "./operator-rules.ts";
import {
  bucket,
  changeRegistry,
  findOperator,
  type RegisteredOperator,
  type Registry,
  readRegistry,
  storeSchema,
} from "./registry.ts";

/** Flattens an operator for the card: one line for each type, and one for each schema. */
export function flattenOperator(
  { types, ...operator }: RegisteredOperator,
  schemas: Readonly<Record<string, JsonObject>> = {},
): JsonObject {
  return {
    ...operator,
    ...Object.fromEntries(types.map((type) => [`type ${type.name}`, type])),
    ...Object.fromEntries(Object.entries(schemas).map(([name, schema]) => [`schema ${name}`, schema])),
  };
}

/** The inverse of `flattenOperator`. */
function unflattenOperator(lines: JsonObject) {
  const entries = Object.entries(lines);
  const withPrefix = (word: string) =>
    entries.filter(([key]) => key.startsWith(word)).map(([key]) => mapAt(lines, key));
  const operator = { ...Object.fromEntries(entries.filter(([key]) => !key.includes(" "))), types: withPrefix("type ") };
  return { operator: operator as unknown as RegisteredOperator, schemas: withPrefix("schema ") };
}

/** Returns a digest of the registration that ignores the order of its types. */
export const operatorDigest = (operator: RegisteredOperator | null): string =>
  digestOf(operator === null ? null : flattenOperator(operator));

const parseOperator = (lines: Json): RegisteredOperator | null =>
  lines === null ? null : unflattenOperator(mapAt(lines)).operator;

export function operatorEffect(connected: Connected, { effect, on: name, input, before }: EffectChange): Effect {
  const next = effect === "operator-delete" ? null : parseOperator(input);
  const effectState = (registry: Registry) => {
    const current = operatorDigest(findOperator(registry, name));
    return current === operatorDigest(next)
      ? "done"
      : current === operatorDigest(parseOperator(before))
        ? "undone"
        : "other";
  };
  function updateRegistry(registry: Registry) {
    if (effectState(registry) === "done") return registry;
    if (effectState(registry) === "other")
      return refuse(
        "plan-drifted",
        `The operator ${name} changed after the approval.`,
        `See \`/ops operator get ${name}\``,
      );
    const others = registry.operators.filter((operator) => operator.name !== name);
    const refusal = next === null ? checkCanDelete(registry, name) : checkCanRegister(registry, next);
    return refusal ?? { ...registry, operators: next === null ? others : [...others, next] };
  }
  async function prepare(): Promise<void> {
    await connected.broker.makeBucket(bucket);
    for (const schema of unflattenOperator(input).schemas) await storeSchema(connected, schema);
  }
  return {
    retry: "if-undone",
    async readState() {
      const registry = await readRegistry(connected);
      return isRefusal(registry) ? registry : effectState(registry);
    },
    async send(): Promise<SendOutcome> {
      const prepared = next === null ? null : await refuseOnBrokerFailure(natsTitle(connected), prepare());
      const changed = isRefusal(prepared) ? prepared : await changeRegistry(connected, updateRegistry);
      if (isRefusal(changed)) return { kind: "refused", refusal: changed };
      return changed.kind === "written" ? { kind: "done" } : changed;
    },
  };
}
