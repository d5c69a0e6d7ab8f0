// Makes the form of a plan that the store keeps in the clear: tags stand for all that cards and reads would hide.
import { mapAt } from "../../core/json/json.ts";
import { tryJson } from "../../core/json/read-json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { ReleaseChange } from "../../core/records/helm.ts";
import type { PreviewedChange } from "../../core/records/object-change.ts";
import type { PlannedChange } from "../../core/records/plan.ts";
import type { ApprovedStep } from "../../core/records/planned-runbook.ts";
import { maskSides, maskStored } from "../../core/secrets/mask-by-origin.ts";
import type { Planned } from "./erase-input.ts";
import { FoundSecrets } from "./found-secrets.ts";

interface Redaction {
  readonly found: FoundSecrets;
  /** The command's arguments. The title and the audit log have them too. */
  readonly typed: readonly string[];
}

/** Takes the result of `eraseInput`. */
export function redactPlan({ invocation, plan }: Planned, tagKey: Uint8Array): Planned {
  const found = new FoundSecrets(tagKey);
  const redaction = { found, typed: Object.values(invocation.args) };
  const changes = plan.changes.map((change) => redactChange(change, redaction));

  // Git or Helm may have another old value than the cluster.
  const wayBack = plan.timed?.wayBack;
  if (wayBack !== undefined)
    for (const { path, before } of wayBack.fields) found.addField(fullName(wayBack.object), path, before);

  return found.replaceIn({ invocation, plan: { ...plan, changes } });
}

function redactChange(change: PlannedChange, redaction: Redaction): PlannedChange {
  const redactAll = (objects: readonly PreviewedChange[]) => objects.map((one) => redactObject(one, redaction));
  switch (change.kind) {
    case "object":
      return redactObject(change, redaction);
    case "release":
      return redactRelease(change, redaction);
    case "commit": {
      const waiting = { ...change.waiting, objects: redactAll(change.waiting.objects) };
      return { ...change, objects: redactAll(change.objects), waiting };
    }
    case "effect": {
      // A command in a pod, and SQL, are typed text and names. Their cards show all of it.
      if ((change.objects ?? change.database) !== undefined) return change;
      const { before, after } = maskSides(change.before, change.input, redaction.found.mask(change.on));
      return { ...change, before, input: after };
    }
    case "procedure": {
      const values = maskSides(null, change.values, redaction.found.mask("runbook")).after;
      return { ...change, values, steps: change.steps.map((step) => redactStep(step, redaction)) };
    }
    case "setting":
      return change;
  }
}

function redactObject(change: PreviewedChange, { found, typed }: Redaction): PreviewedChange {
  const { shown, ...rest } = change;
  const real = shown ?? change;
  const mask = found.mask(fullName(change.object));
  const { before, after: asWritten, revealed } = maskSides(real.before, real.after, mask);
  const isTyped = revealed.every((value) => typed.some((arg) => arg.includes(value)));
  const after = isTyped ? asWritten : maskStored(real.after, mask);

  found.addVisible([before, after]);
  return { ...rest, before, after };
}

function redactRelease(change: ReleaseChange, redaction: Redaction): ReleaseChange {
  const { assignments = [], inverse } = change;
  if (change.mayCopyValues)
    for (const { path, value } of assignments) redaction.found.addField(change.name, path, value);

  return {
    ...change,
    objects: change.objects.map((object) => redactObject(object, redaction)),
    hooks: change.hooks.map((hook) => ({ ...redactObject(hook, redaction), events: hook.events })),
    ...(inverse && { inverse: redactRelease({ ...inverse, mayCopyValues: true }, redaction) }),
  };
}

function redactStep(step: ApprovedStep, { found }: Redaction): ApprovedStep {
  if (step.work.kind !== "command") return step;
  const { command } = step.work;
  const { manifest, ...others } = command.typed;
  const mask = found.mask("runbook");

  const masked = manifest !== undefined && { manifest: JSON.stringify(maskStored(mapAt(tryJson(manifest)), mask)) };
  const typed = { ...command.typed, ...maskSides(null, others, mask).after, ...masked };
  return { ...step, work: { ...step.work, command: { ...command, typed } } };
}
