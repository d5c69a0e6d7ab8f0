// `resource rerun`, `resource stop` and `resource delete`: act on an existing resource of an operator.

import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { onOff } from "../../core/verbs/params.ts";
import type { Place } from "../../operator-kit/protocol.ts";
import type { Connected } from "../system/over-nats.ts";
import { placeParams, resourceCommand, resourcePlace } from "./params.ts";
import {
  draftResourceChange,
  isRunning,
  resourceInvocation,
  specRefusal,
  stillRunningRefusal,
} from "./plan-resource.ts";
import { resourceId } from "./registry.ts";
import { type FoundResource, findResource, missingResourceRefusal } from "./resources.ts";
import { system } from "./system.ts";

const formatResource = ({ state, operator }: FoundResource): string =>
  `the resource ${resourceId(state)} of ${operator.name}`;

async function findRunnable(connected: Connected, place: Place): Promise<FoundResource | Refusal> {
  const found = await findResource(connected, place);
  if (isRefusal(found)) return found;
  if (found.state.resource === null) return missingResourceRefusal(found);
  if (found.type.isRunnable) return found;
  const message = `${resourceId(place)} can't be re-run or stopped: its type ${found.type.name} is not runnable.`;
  return refuse("wrong-kind", message, `Its state: \`/ops ${resourceCommand("get", place)}\``);
}

export const rerunResource = system.change({
  name: "resource rerun",
  intent: "run",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Run a resource again, with the same spec",
  examples: ["resource rerun nightly-orders", "resource rerun nightly-orders -w public"],
  params: placeParams,
  async observe(connected, args) {
    const found = await findRunnable(connected, resourcePlace(args));
    if (isRefusal(found)) return found;
    const hint = `The schema has changed. Correct the spec: \`/ops ${resourceCommand("edit", found.state)}\``;
    return (await specRefusal(connected, found, { spec: found.state.resource?.spec ?? {}, hint })) ?? found;
  },
  decide: (found) =>
    isRunning(found)
      ? stillRunningRefusal(found)
      : { ...draftResourceChange(found, "rerun"), title: `Re-run ${formatResource(found)}` },
});

export const stopResource = system.change({
  name: "resource stop",
  intent: "other",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: true,
  schema: 1,
  summary: "Stop the run of a resource",
  examples: ["resource stop backfill"],
  params: placeParams,
  observe: (connected, args) => findRunnable(connected, resourcePlace(args)),
  decide(found) {
    const { state } = found;
    const { name, workspace } = state;
    if (!isRunning(found))
      return refuse(
        "already-so",
        `${resourceId(state)} is not running: its runtime is ${state.run?.runtime}.`,
        `Its state: \`/ops ${resourceCommand("get", state)}\``,
      );
    const invocation = { verb: "resource rerun", args: { name, workspace } };
    return (
      checkStartConfirmed(found) ?? {
        ...draftResourceChange(found, "stop"),
        title: `Stop ${formatResource(found)}`,
        undo: { kind: "command", invocation, says: "run it again from its beginning" },
      }
    );
  },
});

export const deleteResource = system.change({
  name: "resource delete",
  intent: "delete",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Delete a resource; its run is stopped first",
  examples: ["resource delete daily-customers"],
  params: { ...placeParams, force: onOff("do not stop its run: for a platform that is gone") },
  observe: (connected, args) => findResource(connected, resourcePlace(args)),
  decide(found, { force }) {
    const draft = draftResourceChange(found, "delete");
    const { verb, args } = draft.plan.decidedAs;
    const stops = isRunning(found) && !force;
    const note = force ? "Its run is not stopped, and the operator no longer follows it." : "Its run is stopped first.";
    return (
      (force ? null : checkStartConfirmed(found)) ?? {
        ...draft,
        title: `Delete ${formatResource(found)}`,
        counts: { operation: "delete" },
        input: { ...draft.input, ...(force && { force }) },
        notes: [...draft.notes, ...(isRunning(found) ? [note] : [])],
        undo: { kind: "none", because: "apply its manifest again; the diff shows its spec." },
        plan: {
          ...draft.plan,
          decidedAs: { verb, args: { ...args, ...(force && { force: "" }) } },
          ...(stops && { alsoDecidedAs: resourceInvocation("resource stop", found) }),
        },
      }
    );
  },
});

/** While a start is not confirmed, there is nothing that identifies the run, so it can't be stopped. */
function checkStartConfirmed({ state }: FoundResource): Refusal | null {
  if (state.status === "deleted" || state.run?.runtime !== "pending" || state.doubt === "") return null;
  const hint = `Try again in a minute. Its state: \`/ops ${resourceCommand("get", state)}\``;
  return refuse("too-early", `The start of ${resourceId(state)} is not confirmed yet, so it can't be stopped.`, hint);
}
