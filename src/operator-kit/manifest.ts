// Builds an operator's NATS stream, subject and bucket names, and the manifest that registers it.
import type { JsonObject } from "../core/json/json.ts";
import type { Operator } from "./operator.ts";
import { isName } from "./protocol.ts";

export const operatorBucket = (operator: string): string => `countersign-operator-${operator}`;

/** The type `*` stands for all of the operator's types. */
export function natsApiOf(operator: string, type: string) {
  const subject = `countersign.operator.${operator}.${type}`;
  return {
    command: { stream: `countersign-operator-${operator}`, subject: `${subject}.command` },
    query: { subject: `${subject}.query` },
  };
}

type OperatorType = Pick<Operator, "type" | "specSchema">;

export interface OperatorDescription {
  readonly name: string;
  readonly description?: string;
  /** One for each type of resource. */
  readonly operators: readonly OperatorType[];
}

/** Throws an error that says which name is wrong. */
export function checkNames({ name, operators }: OperatorDescription): void {
  const types = operators.map(({ type }) => type);
  const invalidName = [name, ...types].find((candidate): boolean => !isName(candidate));
  if (invalidName !== undefined)
    throw new Error(
      `“${invalidName}” can't name an operator or a type. Use up to 48 lower-case letters, digits and hyphens.`,
    );
  if (types.length === 0 || new Set(types).size < types.length)
    throw new Error(`The operator ${name} needs at least one type, and each type only once.`);
}

/** Builds the manifest to pass to `/ops apply`, as JSON or YAML. */
export function manifestOf(options: OperatorDescription): JsonObject {
  checkNames(options);
  const { name, description, operators } = options;
  const resources = operators.map(({ type, specSchema }) => ({
    name: type,
    isRunnable: true,
    natsApi: natsApiOf(name, type),
    specSchema: { jsonSchema: `${JSON.stringify(specSchema, null, 2)}\n` },
  }));
  return { name, version: "v1alpha", type: "operator", ...(description && { description }), operator: { resources } };
}
