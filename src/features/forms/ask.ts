// Answers a person's command that lacks an argument with its form.

import type { Reply } from "../../core/ports/surface.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { CommandDeps, OpensForm } from "../../dispatch/handling.ts";
import { exampleHint, formatMissingArgument } from "../../language/parse/whole-command.ts";
import { buildForm, type FormContext } from "./form.ts";
import { checksOwnArguments } from "./questions.ts";
import { toFormValues } from "./values.ts";

/** The length that a button's value and a form's state can carry, with room to spare. */
const maxCommandLength = 1_500;

/** Returns null if the refusal should be shown instead. Runbooks, schedules and agents always get the refusal. */
export async function askForMissing(
  commandDeps: CommandDeps,
  context: FormContext,
  refusal: Refusal,
): Promise<Reply | null> {
  return refusal.code === "missing-argument" ? buildFormReply(commandDeps, context, refusal) : null;
}

/** Handles the few verbs that detect a missing argument themselves. `run` runs the command. */
export async function orForm(
  commandDeps: CommandDeps,
  context: FormContext,
  run: (opensForm?: OpensForm) => Promise<Reply>,
): Promise<Reply> {
  const { parsed } = context;
  // The button of a filled-in grant has no reason.
  const isOfferedGrant = parsed.action.name === "grant" && context.input.origin.surface === "button";
  if (!checksOwnArguments(parsed.action) && !isOfferedGrant) return run();
  // In `freeze for 2h`, the verb would take "for" as the place.
  if (parsed.action.name === "freeze" && toFormValues(parsed).scope === undefined) {
    const bare = { ...parsed, typed: {} };
    const lacks = refuse("missing-argument", formatMissingArgument(bare) ?? "", exampleHint(bare));
    return (await buildFormReply(commandDeps, context, lacks)) ?? run();
  }
  const asksForReason = isOfferedGrant || parsed.action.name === "delegate";
  const opensForm: OpensForm = (refusal) =>
    (refusal.code === "missing-argument" || (refusal.code === "reason-required" && asksForReason)) &&
    canAsk(context, refusal);
  const reply = await run(opensForm);
  if (reply.kind !== "refusal" || !opensForm(reply.refusal)) return reply;
  return (await buildFormReply(commandDeps, context, reply.refusal)) ?? reply;
}

function canAsk({ input }: FormContext, { choices = [] }: Refusal): boolean {
  const isTyped = input.isFromPerson === true && input.values === undefined && input.document === null;
  // A choice among the thread's objects or the clusters is quicker than a form.
  return isTyped && input.text.length <= maxCommandLength && choices.length === 0;
}

async function buildFormReply(commandDeps: CommandDeps, context: FormContext, refusal: Refusal): Promise<Reply | null> {
  if (!canAsk(context, refusal)) return null;
  const { parsed } = context;
  return { kind: "form", form: { ...(await buildForm(commandDeps, context, toFormValues(parsed))), lacks: refusal } };
}
