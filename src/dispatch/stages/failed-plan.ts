// Answers a change that the stage "plan" could not plan: with another reading of its line, a form, or the refusal.

import type { Form, Reply } from "../../core/ports/surface.ts";
import { detailOf, isRefusal } from "../../core/refusal.ts";
import { explainClosedKinds } from "../decide/closed-kinds.ts";
import { undoDemanded } from "../decide/demanded-undo.ts";
import { withPolicyCause } from "../decide/missing-setup.ts";
import type { CommandDeps } from "../handling.ts";
import { conflictForm } from "../input-forms.ts";
import type { FailedPlan } from "./plan.ts";
import { refuseChange } from "./stage.ts";

export async function answerFailedPlan(commandDeps: CommandDeps, failed: FailedPlan): Promise<Reply> {
  const { command, invoked, refusal } = failed;

  // The person did not type the undo, so the answer says who asks for it.
  if (command.undoDemandedBy !== undefined)
    return refuseChange(commandDeps, command, { ...refusal, ...undoDemanded(command.undoDemandedBy, refusal.message) });

  const meant = await command.otherReading?.(refusal.code);
  if (meant) return meant;

  const missing = await askForMissing(failed);
  if (missing !== null) return { kind: "form", form: missing };

  const { deps } = commandDeps;
  const manifest = detailOf(refusal, "manifest-objects");
  const { person } = command;
  const closed = manifest && (await explainClosedKinds(deps, { ...manifest, invoked, person, code: refusal.code }));
  const refused = await refuseChange(commandDeps, command, closed ?? withPolicyCause(deps, invoked, refusal));
  const conflicts = askAboutConflicts(failed);
  return conflicts === null ? refused : { kind: "form", form: conflicts };
}

/** The verb's own form for an argument that it found missing, or null. */
async function askForMissing({ command, invoked, commandContext, refusal }: FailedPlan): Promise<Form | null> {
  const { input, parsed, ports } = command;
  const isFromOwnForm = input.origin.surface === "form" && input.values === undefined;
  if (refusal.code !== "missing-argument" || isFromOwnForm) return null;

  const form = await invoked.action.form?.(ports, invoked.args, { ...commandContext, reason: parsed.reason });
  if (!form || isRefusal(form)) return null;

  const text = parsed.dryRun ? `${form.text} --dry-run` : form.text;
  return { ...form, verb: invoked.action.name, text };
}

/** Whoever sent a form can choose in the next one to take over the fields of other managers. Otherwise null. */
function askAboutConflicts({ command, refusal }: FailedPlan): Form | null {
  if (command.input.origin.surface !== "form" || refusal.code !== "field-conflict") return null;

  const conflicts = detailOf(refusal, "field-conflicts")?.conflicts ?? [];
  return conflicts.length === 0 ? null : conflictForm(command.parsed, conflicts);
}
