// Answers a person's command that lacks an argument with its form.

import type { Reply } from "../../core/ports/surface.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { exampleText, formatMissingArgument } from "../../dispatch/parse/whole-command.ts";
import { type Asking, formFor } from "./form.ts";
import { checksItsOwn } from "./questions.ts";
import { valuesOf } from "./values.ts";

/** The length that a button's value and a form's state can carry, with room to spare. */
const maxCommandLength = 1_500;

/** Returns null if the refusal should be shown instead. Runbooks, schedules and agents always get the refusal. */
export async function askForMissing(handling: CommandDeps, asking: Asking, refusal: Refusal): Promise<Reply | null> {
  return refusal.code === "missing-argument" ? ask(handling, asking, refusal) : null;
}

/** For the few verbs that find out themselves what is missing. `run` handles the command. */
export async function orForm(handling: CommandDeps, asking: Asking, run: () => Promise<Reply>): Promise<Reply> {
  const { parsed } = asking;
  if (!checksItsOwn(parsed.action)) return run();
  // In `freeze for 2h`, the verb would take "for" as the place.
  if (parsed.action.name === "freeze" && valuesOf(parsed).scope === undefined) {
    const bare = { ...parsed, typed: {} };
    const lacks = refuse("missing-argument", formatMissingArgument(bare) ?? "", exampleText(bare));
    return (await ask(handling, asking, lacks)) ?? run();
  }
  const reply = await run();
  if (reply.kind !== "refusal") return reply;
  const { code } = reply.refusal;
  const lacks = code === "missing-argument" || (code === "reason-required" && parsed.action.name === "delegate");
  return (lacks ? await ask(handling, asking, reply.refusal) : null) ?? reply;
}

async function ask(handling: CommandDeps, asking: Asking, refusal: Refusal): Promise<Reply | null> {
  const { input, parsed } = asking;
  const isTyped = input.isFromPerson === true && input.values === undefined && input.document === null;
  if (!isTyped || input.text.length > maxCommandLength) return null;
  // A choice among the thread's objects or the clusters is quicker than a form.
  if (refusal.choices !== undefined && refusal.choices.length > 0) return null;
  return { kind: "form", form: { ...(await formFor(handling, asking, valuesOf(parsed))), lacks: refusal } };
}
