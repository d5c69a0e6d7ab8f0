// Parses and validates an operator's manifest, including its schemas.

import { digestOf } from "../../../core/json/digest.ts";
import { isJsonObject, type JsonObject } from "../../../core/json/json.ts";
import { readJson } from "../../../core/json/read-json.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import type { RegisteredOperator } from "../registry.ts";
import type { Fault } from "../schema/vet.ts";
import { faultsRefusal, loadValidation, nestFaults } from "./faults.ts";
import { closedSchema, fixHint, invalidManifestHeading, type ManifestShape, nameSchema, readManifest } from "./read.ts";

/** Allows no wildcard, and none of NATS's own subjects, which begin with `$` or `_`. */
const subject = { type: "string", maxLength: 200, pattern: "^[A-Za-z0-9][\\w-]*(\\.[\\w-]+)*$" };

const typeSchema = closedSchema(["name", "specSchema", "natsApi"], {
  name: nameSchema,
  nameJqFilter: { type: "string" },
  isRunnable: { type: "boolean" },
  specSchema: closedSchema(["jsonSchema"], { jsonSchema: { type: ["string", "object"] } }),
  natsApi: closedSchema(["command", "query"], {
    command: closedSchema(["stream", "subject"], { stream: { type: "string", pattern: "^[\\w-]{1,100}$" }, subject }),
    // `replySubject` is ignored. Replies go to the sender's inbox, so that replicas never read each other's answers.
    query: closedSchema(["subject"], { subject, replySubject: { type: "string" } }),
  }),
});

const form: ManifestShape = {
  type: "operator",
  versions: ["v1alpha"],
  own: {
    operator: closedSchema(["resources"], {
      natsClusterConfig: { type: "object" },
      components: { type: "array" },
      resources: { type: "array", minItems: 1, maxItems: 10, items: typeSchema },
      enabledWorkspaces: { type: "array", minItems: 1, maxItems: 100, items: nameSchema },
    }),
  },
};

interface WrittenType {
  readonly name: string;
  readonly isRunnable?: boolean;
  readonly nameJqFilter?: string;
  readonly specSchema: { readonly jsonSchema: string | JsonObject };
  readonly natsApi: {
    readonly command: { readonly stream: string; readonly subject: string };
    readonly query: { readonly subject: string; readonly replySubject?: string };
  };
}

interface Written {
  readonly operator: { readonly resources: readonly WrittenType[]; readonly enabledWorkspaces?: readonly string[] };
}

export interface OperatorManifest {
  /** Its owner is "" where the manifest names none. */
  readonly operator: RegisteredOperator;
  /** The schemas by type name. */
  readonly schemas: Readonly<Record<string, JsonObject>>;
  readonly notes: readonly string[];
}

export async function readOperator(manifests: Manifests, text: string): Promise<OperatorManifest | Refusal> {
  const read = await readManifest<Written>(manifests, text, form);
  if (isRefusal(read)) return read;
  const { name, version, owner = "", description = "", tags = [], operator } = read.content;
  const check = (await loadValidation()).schemaChecker();
  const found = operator.resources.map((type) => ({ ...type, schema: parseSchema(type) }));
  const faults: Fault[] = [];
  for (const [index, { schema }] of found.entries()) {
    const schemaFaults: readonly Fault[] =
      typeof schema === "string" ? [{ path: [], message: schema }] : await check(schema);
    faults.push(...nestFaults(["operator", "resources", index, "specSchema", "jsonSchema"], schemaFaults));
  }
  const refusal = faultsRefusal(
    [...duplicateFaults(found), ...faults],
    invalidManifestHeading("operator"),
    fixHint("operator"),
  );
  if (refusal !== null) return refusal;
  const schemas = Object.fromEntries(found.map((type) => [type.name, type.schema as JsonObject]));
  const types = found.map(({ name: type, isRunnable = true, natsApi: { command, query }, schema }) => ({
    name: type,
    isRunnable,
    stream: command.stream,
    command: command.subject,
    query: query.subject,
    schema: digestOf(schema),
  }));
  const workspaces = operator.enabledWorkspaces ?? [];
  const notes = [...read.notes, ...unusedKeyNotes(operator)];
  return { operator: { name, version, owner, description, tags, workspaces, types }, schemas, notes };
}

/** Returns the schema, or a string that says what is wrong with it. */
function parseSchema({ specSchema: { jsonSchema } }: WrittenType): JsonObject | string {
  if (typeof jsonSchema !== "string") return jsonSchema;
  const read = readJson(jsonSchema);
  if (read.kind === "over-limit") return read.problem;
  if (read.kind !== "json") return `is not valid JSON${read.position === undefined ? "" : ` at its ${read.position}`}`;
  try {
    // This throws for values that a parser accepts but no digest can hold, such as 1e999.
    digestOf(read.value);
    return isJsonObject(read.value) ? read.value : "must be a JSON object";
  } catch {
    return "is not valid JSON";
  }
}

/** A query on a stream's subject would be answered by the stream. */
function duplicateFaults(types: readonly WrittenType[]): readonly Fault[] {
  const all = types.flatMap(({ name, natsApi }, index) => [
    { path: [index, "name"], value: `type ${name}` },
    ...(["command", "query"] as const).map((channel) => ({
      path: [index, "natsApi", channel, "subject"],
      value: natsApi[channel].subject,
    })),
  ]);
  const duplicates = all.filter(({ value }, index) => all.findIndex((other) => other.value === value) < index);
  return nestFaults(
    ["operator", "resources"],
    duplicates.map(({ path }) => ({ path, message: "is used twice" })),
  );
}

function unusedKeyNotes(operator: Written["operator"]): readonly string[] {
  const keys = [
    ...["components", "natsClusterConfig"].filter((key) => key in operator),
    ...(operator.resources.some((resource) => resource.nameJqFilter !== undefined) ? ["nameJqFilter"] : []),
    ...(operator.resources.some((resource) => resource.natsApi.query.replySubject !== undefined)
      ? ["replySubject"]
      : []),
  ];
  return keys.length === 0 ? [] : [`Not used: ${keys.join(", ")}. The bot deploys nothing: run the operator yourself.`];
}
