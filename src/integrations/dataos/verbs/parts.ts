// Shared code of the DataOS verbs: looks up the user and the resource, and plans a change to one field.

import type { Json, JsonObject } from "../../../core/json/json.ts";
import type { RiskFact } from "../../../core/policy/risk.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import type { CommandContext } from "../../../core/verbs/context.ts";
import type { SystemDraft } from "../../system/change.ts";
import { readResource } from "../poros.ts";
import {
  type DataosRefInput,
  type DataosRefSpec,
  formatRefPhrase,
  parseRef,
  type Ref,
  refArgs,
  refText,
} from "../ref.ts";
import { fingerprintOf, maskedPaths, resourceDefinition } from "../resource.ts";
import type { Dataos } from "../system.ts";

export interface LoadedResource {
  readonly ref: Ref;
  readonly live: JsonObject;
}

export async function loadResource(
  { api, userOf }: Dataos,
  input: DataosRefInput,
  { person }: CommandContext,
  refSpec: DataosRefSpec,
): Promise<LoadedResource | Refusal> {
  const ref = parseRef(input, refSpec);
  if (isRefusal(ref)) return ref;
  const user = await userOf(person);
  const live = isRefusal(user) ? user : await readResource(api, ref);
  return isRefusal(live) ? live : { ref, live };
}

/** Normalizes how a resource is named, so that a rule with `args: { workspace: finance }` holds for -i too. */
export function withCanonicalRef(refSpec: DataosRefSpec, action: AnyAction): AnyAction {
  return {
    ...action,
    settle(typed) {
      const { identifier: _, id: __, version: ___, workspace: ____, ...others } = typed;
      const ref = parseRef(typed, refSpec);
      return isRefusal(ref) ? ref : { ...others, ...refArgs(ref) };
    },
  };
}

export const risk = (kind: RiskFact["kind"], level: RiskFact["level"], message: string): RiskFact => ({
  kind,
  level,
  says: message,
  object: "",
});

export function sizeRisks(name: string, from: number, to: number): readonly RiskFact[] {
  if (to >= from) return [];
  const scaleDown = risk(
    "scale-down",
    "medium",
    `${name} goes from ${from} to ${to} replicas. Queries that run there may fail.`,
  );
  return to === 0
    ? [risk("scale-to-zero", "high", `${name} answers no queries with 0 replicas.`), scaleDown]
    : [scaleDown];
}

export const apiKeyNote = "DataOS sees the bot's API key, not the requester.";

interface Edit {
  readonly path: readonly string[];
  /** null removes the field. */
  readonly value: Json;
  /** For the card: the field's name, its old value and its new value. */
  readonly shown: readonly [string, Json, Json];
}

/** The whole resource is written back, so one whose secrets DataOS masks is refused. */
export function draftFieldEdit(
  { ref, live }: LoadedResource,
  { path, value, shown }: Edit,
): Pick<SystemDraft, "on" | "input" | "before" | "unshown"> | Refusal {
  const [masked] = maskedPaths(resourceDefinition(live));
  if (masked !== undefined)
    return refuse(
      "bad-argument",
      `DataOS masks ${masked} of the ${formatRefPhrase(ref)}, and this change would overwrite it with the mask.`,
      `Apply its whole manifest: \`/ops dataos apply${ref.workspace && ` -w ${ref.workspace}`}\``,
    );
  const [field, was, is] = shown;
  return {
    on: refText(ref),
    input: { [field]: is },
    before: { [field]: was, fingerprint: fingerprintOf(live) },
    unshown: { path, value },
  };
}

/** In a dry run, a step is planned even if it would change nothing today. */
export function noChangeRefusal({ isAhead }: CommandContext, message: string, hint: string): Refusal | null {
  return isAhead === true ? null : refuse("already-so", message, hint);
}
