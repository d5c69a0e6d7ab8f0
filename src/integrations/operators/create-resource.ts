// `resource create` and `resource edit`: build a spec from KEY=VALUE pairs or a generated form, without YAML.

import { at, type JsonObject } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { OwnForm } from "../../core/verbs/action.ts";
import {
  type ArgsOf,
  onOff,
  optionalParsedWord,
  optionalRest,
  parsedFlag,
  parsedWord,
} from "../../core/verbs/params.ts";
import type { Connected } from "../system/over-nats.ts";
import { checkForCredential } from "./manifest/faults.ts";
import * as words from "./params.ts";
import { applyDraft, readTargetState, specRefusal } from "./plan-resource.ts";
import type { Server } from "./queries.ts";
import { readRegistry, readSchema, resourceId } from "./registry.ts";
import { findResource, missingResourceRefusal, requireServer } from "./resources.ts";
import { buildSpec, listFields, parsePairs, toFormField } from "./schema/fields.ts";
import { system } from "./system.ts";

/** The most fields that a form's memo in Slack can hold. */
const maxFields = 25;

const valueParams = {
  values: {
    ...optionalRest({ usage: "KEY=VALUE…", summary: "fields of its spec; a form asks if there are none" }),
    isPairs: true,
  },
  form: onOff("enter the values in a form"),
} as const;

const createParams = {
  operator: parsedWord({ usage: "OPERATOR", summary: "which operator" }, words.readName),
  name: optionalParsedWord({ usage: "NAME", summary: "of the new resource" }, words.readName),
  ...valueParams,
  type: parsedFlag({ usage: "TYPE", summary: "where the operator has several" }, words.readName),
  workspace: words.workspaceParam,
};

export const createResource = system.change({
  name: "resource create",
  intent: "apply",
  alsoDecidedAs: ["apply", "resource apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Create a resource from a form, and follow its run",
  examples: ["resource create sample refunds table=shop.refunds format=csv", "resource create sample"],
  params: createParams,
  async observe(connected, args) {
    const loaded = await loadForCreate(connected, args);
    if (isRefusal(loaded)) return loaded;
    const { name, workspace, form } = args;
    if (name === undefined || form) return formRequiredRefusal(loaded);
    const spec = await checkedSpec(connected, loaded, {});
    if (isRefusal(spec)) return spec;
    const place = words.resourcePlace({ name, workspace });
    const found = await readTargetState(connected, loaded.registry, { ...loaded.server, ...place });
    if (isRefusal(found)) return found;
    if (found.state.resource === null) return { found, spec };
    return refuse(
      "duplicate-object",
      `${resourceId(place)} already exists.`,
      `To change it: \`/ops ${words.resourceCommand("edit", place)}\``,
    );
  },
  decide: ({ found, spec }, _args, { person }) =>
    applyDraft(found, { version: "v1beta", owner: person.name, description: "", tags: [], spec }, "resource create"),
  async form(connected, args, { reason }) {
    const loaded = await loadForCreate(connected, args);
    if (isRefusal(loaded)) return loaded;
    const name = words.textField("name", {
      label: "Name",
      hint: "Lower-case letters, digits and hyphens",
      optional: false,
      initial: args.name ?? "",
    });
    const form = buildForm(loaded, reason);
    return isRefusal(form) ? form : { ...form, title: "Create a resource", fields: [name, ...form.fields] };
  },
});

export const editResource = system.change({
  name: "resource edit",
  intent: "apply",
  alsoDecidedAs: ["apply", "resource apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Change fields of a resource's spec, and follow its new run",
  examples: ["resource edit nightly-orders failWith=", "resource edit nightly-orders"],
  params: { ...words.placeParams, ...valueParams },
  async observe(connected, args) {
    const loaded = await loadForEdit(connected, args);
    if (isRefusal(loaded)) return loaded;
    const spec =
      args.form || loaded.pairs.size === 0
        ? formRequiredRefusal(loaded)
        : await checkedSpec(connected, loaded, loaded.resource.spec);
    return isRefusal(spec) ? spec : { found: loaded.server, declared: { ...loaded.resource, spec } };
  },
  decide: ({ found, declared }) => applyDraft(found, declared, "resource edit"),
  async form(connected, args, { reason }) {
    const loaded = await loadForEdit(connected, args);
    const form = isRefusal(loaded) ? loaded : buildForm(loaded, reason);
    if (isRefusal(form)) return form;
    // The policy has not been asked yet, so the form shows none of the present values.
    const fields = form.fields.map((field) => ({ ...field, optional: true }));
    return { ...form, title: "Change a resource", intro: `${form.intro} An empty field keeps its value.`, fields };
  },
});

async function loadForCreate(connected: Connected, args: ArgsOf<typeof createParams>) {
  const registry = await readRegistry(connected);
  if (isRefusal(registry)) return registry;
  const server = requireServer(registry, args.operator, args.type);
  if (isRefusal(server)) return server;
  const command = `resource create ${args.operator} --type ${server.type.name} -w ${args.workspace ?? words.defaultWorkspace}`;
  const loaded = await readValues(connected, server, { command, values: args.values });
  return isRefusal(loaded) ? loaded : { ...loaded, registry };
}

async function loadForEdit(connected: Connected, args: ArgsOf<typeof words.placeParams & typeof valueParams>) {
  const found = await findResource(connected, words.resourcePlace(args));
  if (isRefusal(found)) return found;
  const { resource } = found.state;
  if (resource === null) return missingResourceRefusal(found);
  const loaded = await readValues(connected, found, {
    command: words.resourceCommand("edit", found.state),
    values: args.values,
  });
  return isRefusal(loaded) ? loaded : { ...loaded, resource };
}

async function readValues<S extends Server>(
  connected: Connected,
  server: S,
  { command, values = "" }: { command: string; values: string | undefined },
) {
  const hint = `To use a form: \`/ops ${command} --form\``;
  const pairs = parsePairs(values, hint);
  if (isRefusal(pairs)) return pairs;
  const schema = checkForCredential(Object.fromEntries(pairs)) ?? (await readSchema(connected, server.type));
  return isRefusal(schema) ? schema : { server, command, hint, pairs, fields: listFields(schema) };
}

type Values = Exclude<Awaited<ReturnType<typeof readValues<Server>>>, Refusal>;

async function checkedSpec(connected: Connected, loaded: Values, base: JsonObject): Promise<JsonObject | Refusal> {
  const spec = buildSpec(loaded.fields, loaded.pairs, base);
  if (isRefusal(spec)) return spec;
  const lacking = loaded.fields.find(({ key, isRequired }) => isRequired && at(spec, ...key.split(".")) === undefined);
  if (lacking !== undefined) return refuse("missing-argument", `The field ${lacking.key} is missing.`, loaded.hint);
  return (await specRefusal(connected, loaded.server, { spec, hint: loaded.hint })) ?? spec;
}

function formRequiredRefusal({ fields, hint }: Values): Refusal {
  if (fields.length <= maxFields) return refuse("missing-argument", "The values must be entered in a form.", hint);
  const message = `The spec has ${fields.length} fields, and a form holds ${maxFields}.`;
  return refuse("over-limit", message, "Give the values as KEY=VALUE, or send a manifest: `/ops resource apply`");
}

function buildForm(loaded: Values, reason: string | null | undefined): Omit<OwnForm, "title"> | Refusal {
  const { server, fields, pairs, command } = loaded;
  if (fields.length > maxFields) return formRequiredRefusal(loaded);
  return {
    intro: `Type ${server.type.name} of the operator ${server.operator.name}. Each value is one line.`,
    text: command,
    fields: [...fields.map((field) => toFormField(field, pairs.get(field.key))), words.reasonField(reason ?? "")],
  };
}
