// Builds the plans for changes to an operator's resource, including an apply from a manifest or a form.
import { canonicalJson } from "../../core/json/digest.ts";
import type { JsonObject } from "../../core/json/json.ts";
import type { Invocation } from "../../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { type Action, type Declared, isUnderWay, type Place } from "../../operator-kit/protocol.ts";
import type { SystemDraft } from "../system/change.ts";
import type { Connected } from "../system/over-nats.ts";
import { checkForCredential, faultsRefusal, loadValidation, nestFaults } from "./manifest/faults.ts";
import { resourceCommand } from "./params.ts";
import { fetchResourceState, type Server } from "./queries.ts";
import { type Registry, readSchema, resourceId } from "./registry.ts";
import { flattenResource, registrationId } from "./resource-effect.ts";
import { type FoundResource, findClaimingServer, servesWorkspace } from "./resources.ts";
import { watchTimeoutMs } from "./watch.ts";

const maxSpecBytes = 32_768;

/** Rules see the workspace and the operator even if nobody typed them. */
export const resourceInvocation = (verb: string, { operator, type, state }: FoundResource): Invocation => ({
  verb,
  args: { name: state.name, workspace: state.workspace, operator: operator.name, type: type.name },
});

/**
 * Binds the plan to the operator's registration and to the resource's last command, but not to the status of its run.
 */
export function draftResourceChange(found: FoundResource, action: Action) {
  const { operator, type, state } = found;
  return {
    effect: `resource-${action}`,
    on: resourceId(state),
    input: { operator: operator.name, type: type.name },
    before: {
      ...(state.resource === null ? {} : flattenResource(state.resource)),
      ...(state.generation === "" ? {} : { "last command": state.generation }),
      registration: registrationId(found),
    },
    notes:
      state.run?.runtime === "unknown"
        ? ["Its last run may have started and may still run. Check the platform first."]
        : [],
    undo: { kind: "none", because: "what a run did can't be taken back." },
    plan: { verifyWithinMs: watchTimeoutMs, decidedAs: resourceInvocation(`resource ${action}`, found) },
  } satisfies Omit<SystemDraft, "title">;
}

export const isRunning = ({ state: { status, run } }: FoundResource): boolean =>
  status !== "deleted" && run !== null && isUnderWay(run.runtime);

export function stillRunningRefusal({ state }: FoundResource): Refusal {
  const message = `The run of ${resourceId(state)} is still ${state.run?.runtime}.`;
  return refuse("target-locked", message, `Wait for its end, or stop it: \`/ops ${resourceCommand("stop", state)}\``);
}

/** Returns null if the spec may be sent. `hint` says how to correct it. */
export async function specRefusal(
  connected: Connected,
  server: Server,
  { spec, hint }: { spec: JsonObject; hint: string },
): Promise<Refusal | null> {
  if (Buffer.byteLength(JSON.stringify(spec)) > maxSpecBytes)
    return refuse(
      "manifest-too-large",
      "resource.spec is larger than 32 kB.",
      "Refer to large data instead of sending it.",
    );
  const schema = checkForCredential(spec, ["resource", "spec"]) ?? (await readSchema(connected, server.type));
  if (isRefusal(schema)) return schema;
  const faults = nestFaults(["resource", "spec"], (await loadValidation()).valueFaults(schema, spec));
  return faultsRefusal(
    faults,
    `The spec does not fit the type ${server.type.name} of the operator ${server.operator.name}:`,
    hint,
  );
}

/** Reads the resource's current state, if this operator may have one of that name in that workspace. */
export async function readTargetState(
  connected: Connected,
  registry: Registry,
  target: Server & Place,
): Promise<FoundResource | Refusal> {
  const { operator, type, workspace } = target;
  if (!servesWorkspace(operator, workspace))
    return refuse(
      "no-such-namespace",
      `The operator ${operator.name} is not enabled in the workspace ${workspace}.`,
      `Add -w ${operator.workspaces.slice(0, 5).join(" or -w ")}.`,
    );
  const owner = findClaimingServer(registry, target);
  if (owner !== null && owner.type !== type)
    return refuse(
      "duplicate-object",
      `${resourceId(target)} is a resource of the type ${owner.type.name} of the operator ${owner.operator.name}.`,
      `Choose another name, or delete it first: \`/ops ${resourceCommand("delete", target)}\``,
    );
  const state = await fetchResourceState(connected, target, target);
  return isRefusal(state) ? state : { operator, type, state };
}

/** `verb` is the verb that was typed. The rules of every verb that could do the same apply too. */
export function applyDraft(found: FoundResource, declared: Declared, verb: string): SystemDraft | Refusal {
  const { state, operator } = found;
  if (canonicalJson(state.resource) === canonicalJson(declared))
    return refuse(
      "already-so",
      `${resourceId(state)} is already like this.`,
      `To run it again: \`/ops ${resourceCommand("rerun", state)}\``,
    );
  if (isRunning(found)) return stillRunningRefusal(found);
  const draft = draftResourceChange(found, "apply");
  const isSameSpec = canonicalJson(state.resource?.spec ?? null) === canonicalJson(declared.spec);
  const otherVerbs = [
    ...(verb === "resource apply" ? [] : ["resource apply"]),
    ...(isSameSpec ? ["resource rerun"] : []),
  ];
  const removed = Object.keys(state.resource?.spec ?? {}).filter((key) => !Object.hasOwn(declared.spec, key));
  return {
    ...draft,
    title: `${state.resource === null ? "Create" : "Change"} and run the resource ${resourceId(state)} of ${operator.name}`,
    input: { ...draft.input, ...flattenResource(declared) },
    notes: [...draft.notes, ...(removed.length === 0 ? [] : [`Removed from its spec: ${removed.join(", ")}.`])],
    plan: {
      ...draft.plan,
      decidedAs: resourceInvocation(verb, found),
      alsoDecidedAs: [{ verb: "apply", args: {} }, ...otherVerbs.map((other) => resourceInvocation(other, found))],
    },
  };
}
