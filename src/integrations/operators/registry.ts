// Stores the registered operators and which of them owns each resource, in a NATS bucket.
// Both are in one entry, so that one compare-and-set guards both.
import { digestOf } from "../../core/json/digest.ts";
import { isJsonObject, type JsonObject } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse, withCause, withWrongValue } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import { type Place, parseMessage, protocol } from "../../operator-kit/protocol.ts";
import type { Connected } from "../system/over-nats.ts";
import { natsTitle, refuseOnBrokerFailure, unreachable } from "./broker-refusals.ts";

export const bucket = "countersign-operators";
const registryKey = "registry";
/** Below NATS's default `max_payload`: some 8,000 resources. */
const maxRegistryBytes = 900_000;

export type ResourceType = {
  readonly name: string;
  readonly isRunnable: boolean;
  readonly stream: string;
  readonly command: string;
  readonly query: string;
  /** The digest under which the schema is kept. */
  readonly schema: string;
};

export type RegisteredOperator = {
  readonly name: string;
  readonly version: string;
  readonly owner: string;
  readonly description: string;
  readonly tags: readonly string[];
  /** An empty list means all workspaces. */
  readonly workspaces: readonly string[];
  readonly types: readonly ResourceType[];
};

/** Written before each command is sent, so that a resource counts as a dependent while its command still waits in the stream. */
export type Claim = readonly [operator: string, type: string, lastCommand: string];

export interface Registry {
  readonly operators: readonly RegisteredOperator[];
  /** By `WORKSPACE/NAME`. */
  readonly claims: Readonly<Record<string, Claim>>;
}

export const resourceId = ({ workspace, name }: Place): string => `${workspace}/${name}`;

export async function readRegistry(
  connected: Connected,
): Promise<(Registry & { readonly revision: number }) | Refusal> {
  const entry = await refuseOnBrokerFailure(natsTitle(connected), connected.broker.get(bucket, registryKey));
  if (isRefusal(entry)) return entry;
  if (entry === null) return { operators: [], claims: {}, revision: 0 };
  const read = parseMessage(entry.text);
  if (read === null || !Array.isArray(read.operators) || !isJsonObject(read.claims))
    return withCause(
      "wrong-api",
      unreachable(natsTitle(connected), `the key ${registryKey} of the bucket ${bucket} is not understood`),
    );
  // Only the bot may write this bucket.
  return { operators: read.operators, claims: read.claims as Registry["claims"], revision: entry.revision };
}

/** `step` runs again when somebody else wrote first. `unknown`: the write may have landed. */
export async function changeRegistry(
  connected: Connected,
  step: (registry: Registry) => Registry | Refusal,
): Promise<
  | { readonly kind: "written"; readonly before: Registry }
  | { readonly kind: "unknown"; readonly says: string }
  | Refusal
> {
  for (let attempt = 0; attempt < 50; attempt += 1) {
    const before = await readRegistry(connected);
    if (isRefusal(before)) return { kind: "unknown", says: before.message };
    const next = step(before);
    if (isRefusal(next)) return next;
    const text = JSON.stringify({ protocol, operators: next.operators, claims: next.claims });
    if (Buffer.byteLength(text) > maxRegistryBytes)
      return refuse("over-limit", "The registry of operators is full.", "Delete resources that are no longer used.");
    const isSet = await refuseOnBrokerFailure(
      natsTitle(connected),
      connected.broker.set(bucket, registryKey, { text, revision: before.revision }),
    );
    if (isRefusal(isSet)) return isSet.code === "target-refuses" ? isSet : { kind: "unknown", says: isSet.message };
    if (isSet) return { kind: "written", before };
  }
  return {
    ...refuse("busy", "Too many others are changing the registry of operators.", "Try again in a moment."),
    isRetryable: true,
  };
}

export const findOperator = ({ operators }: Registry, name: string): RegisteredOperator | null =>
  operators.find((operator) => operator.name === name) ?? null;

export function requireOperator(registry: Registry, name: string): RegisteredOperator | Refusal {
  const [near] = nearest(
    name,
    registry.operators.map((operator) => operator.name),
  );
  const hint = near === undefined ? "List: `/ops operator get`" : `Did you mean \`/ops operator get ${near}\`?`;
  return (
    findOperator(registry, name) ??
    withWrongValue(name, refuse("no-such-target", `No operator “${name}” is registered.`, hint))
  );
}

export const listDependents = ({ claims }: Registry, operator: string): readonly (readonly [string, Claim])[] =>
  Object.entries(claims).filter(([, claim]) => claim[0] === operator);

const schemaKey = (digest: string): string => `schema.${digest.replace(":", ".")}`;

/** Stores a schema under its digest, so that a second write is the same and no approval covers another schema. */
export async function storeSchema({ broker }: Connected, schema: JsonObject): Promise<void> {
  await broker.set(bucket, schemaKey(digestOf(schema)), { text: JSON.stringify({ protocol, schema }), revision: 0 });
}

export async function readSchema(connected: Connected, type: ResourceType): Promise<JsonObject | Refusal> {
  const entry = await refuseOnBrokerFailure(natsTitle(connected), connected.broker.get(bucket, schemaKey(type.schema)));
  if (isRefusal(entry)) return entry;
  const schema = parseMessage(entry?.text ?? "")?.schema;
  if (isJsonObject(schema) && digestOf(schema) === type.schema) return schema;
  return unreachable(
    natsTitle(connected),
    `the schema of ${type.name} in the bucket ${bucket} is not the registered one`,
  );
}
