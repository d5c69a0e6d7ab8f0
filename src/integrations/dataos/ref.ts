// Parses and formats references to DataOS resources, given by -t, -w and -n or by an identifier.
// Source: dataos.info, resources/manifest_attributes.

import { isRefusal, type Refusal, refuse, refuseValue, withCorrection, withFixes } from "../../core/refusal.ts";
import { nearest } from "../../core/text/nearest.ts";
import { orThrow } from "../system/plugin/call.ts";

export interface Ref {
  readonly type: string;
  readonly name: string;
  /** "" for types that belong to the instance. */
  readonly workspace: string;
}

const workspaceTypes = "workflow service worker secret database cluster volume resource monitor pager lakehouse lens";
const instanceTypes = "policy depot compute dataplane stack operator bundle instance-secret grant";
export const types: readonly string[] = `${workspaceTypes} ${instanceTypes}`.split(" ");
export const hasWorkspace = (type: string): boolean => workspaceTypes.split(" ").includes(type);
export const isName = (text: string): boolean => text.length <= 48 && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(text);
export const nameRule = "at most 48 small letters, digits and dashes";

export const workspaceParam = {
  type: "string",
  placeholder: "WORKSPACE",
  summary: "-w: the workspace; public when left out",
} as const;

export const refParams = {
  type: { type: "string", placeholder: "TYPE", summary: "-t: workflow, service, cluster, depot and so on" },
  name: { type: "string", placeholder: "NAME", summary: "-n: the name of the resource" },
  workspace: workspaceParam,
  identifier: {
    type: "string",
    placeholder: "ROW",
    summary: '-i: in their place, "NAME | VERSION | TYPE | WORKSPACE"',
  },
  id: { type: "string", placeholder: "ID", summary: "in their place, TYPE:VERSION:NAME:WORKSPACE" },
  version: { type: "string", placeholder: "VERSION", summary: "-v: has no effect, since a name has one version" },
} as const;

export type DataosRefInput = { readonly [Key in keyof typeof refParams]?: string | undefined };

export interface DataosRefSpec {
  readonly verb: string;
  /**
   * The types that the verb works on; the first is the default. If absent, all types are allowed and one must be named.
   */
  readonly only?: readonly string[];
  readonly isNameOptional?: true;
}

/** The name is "" if it is optional and left out. Throws a refusal that offers the corrected command. */
export const parseRef = (input: DataosRefInput, spec: DataosRefSpec): Ref => orThrow(readRef(input, spec));

function readRef(input: DataosRefInput, { verb, only, isNameOptional }: DataosRefSpec): Ref | Refusal {
  const full = expandIdentifier(input);
  if (isRefusal(full)) return full;
  const { name = "", workspace } = full;
  const type = full.type?.toLowerCase() ?? only?.[0] ?? "";
  if (type === "")
    return withFixes(
      [{ type: "TYPE" }],
      refuse("bad-argument", `dataos ${verb} needs a type.`, "Add one, such as -t workflow."),
    );
  if (!(only ?? types).includes(type)) {
    const near = only ?? nearest(type, types);
    const message = types.includes(type)
      ? `dataos ${verb} does not work on a ${type}.`
      : `DataOS has no type “${type}”.`;
    const hint = `Use -t with one of ${(near.length > 0 ? near : types).join(", ")}.`;
    // Another type means another resource, so a guess is offered only for a misspelt type.
    const [guess = "TYPE"] = types.includes(type) ? [] : nearest(type, only ?? types);
    return withFixes([{ type: guess }], withCorrection({ placeholder: "TYPE" }, refuseValue(type, message, hint)));
  }
  if (name === "" && isNameOptional !== true)
    return refuse(
      "bad-argument",
      `dataos ${verb} needs a name.`,
      `Add -n NAME. To list them: \`/ops dataos get -t ${type} -a\``,
    );
  const invalidName = [name, workspace ?? ""].find((text) => text !== "" && !isName(text));
  if (invalidName !== undefined)
    return refuseValue(invalidName, `“${invalidName}” is not a name in DataOS.`, `A name has ${nameRule}.`);
  return { type, name, workspace: hasWorkspace(type) ? workspace || "public" : "" };
}

/** A row of `get` may be pasted whole: columns after the workspace are left out. */
function expandIdentifier({ identifier, id, ...input }: DataosRefInput): DataosRefInput | Refusal {
  const text = identifier ?? id;
  if (text === undefined) return input;
  const [first, version, third, workspace] = text.split(text.includes("|") ? "|" : ":").map((part) => part.trim());
  const [name, type] = identifier === undefined ? [third, first] : [first, third];
  const forms = 'Write -i "NAME | VERSION | TYPE | WORKSPACE" or --id TYPE:VERSION:NAME:WORKSPACE.';
  if (!name || !type || !/^v\d/.test(version ?? "")) return refuseValue(text, `“${text}” is not an identifier.`, forms);
  const parsed = { name, type, workspace: workspace || input.workspace };
  const conflictingKey = (["name", "type", "workspace"] as const).find(
    (key) => (input[key] ?? parsed[key]) !== parsed[key],
  );
  if (conflictingKey === undefined && (identifier === undefined || id === undefined)) return parsed;
  return refuseValue(
    text,
    `“${text}” and --${conflictingKey ?? "id"} name different resources.`,
    "Keep one of the two.",
  );
}

/** Formats a reference for people, locks and a rule's `names`: `public/workflow/nightly`, `depot/lakehouse`. */
export const refText = ({ workspace, type, name }: Ref): string => [workspace, type, name].filter(Boolean).join("/");

export function parseRefText(text: string): Ref {
  const [name = "", type = "", workspace = ""] = text.split("/").reverse();
  return { type, name, workspace };
}

/** "workflow nightly in public". */
export const formatRefPhrase = ({ workspace, type, name }: Ref): string =>
  `${type} ${name}${workspace && ` in ${workspace}`}`;

export const refArgs = ({ workspace, type, name }: Ref) => ({
  type,
  ...(name && { name }),
  ...(workspace && { workspace }),
});

export const refFlags = ({ workspace, type, name }: Ref): string =>
  `-t ${type}${workspace && ` -w ${workspace}`}${name && ` -n ${name}`}`;
