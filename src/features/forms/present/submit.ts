// Reduces a form that showed the present values to what the person changed.

import { typedName } from "../../../core/kube/kube.ts";
import type { CommandInput, FormValues } from "../../../core/ports/surface.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { formatKeyValues } from "../../../core/verbs/key-values.ts";
import { verbWord } from "../../../core/verbs/verb-aliases.ts";
import { type Parsed, resolveTarget } from "../../../dispatch/api/arguments.ts";
import type { CommandDeps } from "../../../dispatch/handling.ts";
import { cleanValues } from "../values.ts";
import { findChanges } from "./entries.ts";
import { isSameSubject, readShown, type Shown } from "./read.ts";

export const nothingChanged = (): Refusal =>
  refuse("missing-argument", "Nothing in this form has changed.", "Change a value, or close the form.");

/**
 * The form is too small to carry what it showed, so the values are read again and compared with its token. A value that
 * somebody has changed since would otherwise look like the person's own change, back to the old value.
 */
export async function keepChangedValues(
  commandDeps: CommandDeps,
  parsed: Parsed,
  { origin, values: submitted = {} }: CommandInput,
): Promise<FormValues | Refusal> {
  const { action, cluster, namespace } = parsed;
  const given = cleanValues(parsed, submitted);
  const { token } = submitted;
  const spec = action.params.target?.target;
  if (action.present === undefined || token === undefined || spec === undefined) return given;
  const { userId } = origin.account;
  const person = (await commandDeps.commandRate.take(userId)) ?? (await commandDeps.deps.people.person(userId));
  if (isRefusal(person)) return person;
  const context = { objects: [], cluster: null, namespace: null, mayShow: () => false };
  const query = { verb: action.name, text: given.target, cluster, namespace, spec, context, commandWith: () => "" };
  const target = await resolveTarget(commandDeps.portsFor(person, action).clusters, query);
  if (isRefusal(target) || target.kind !== "object") return outdated(verbWord(action.name), null, token);
  const { object } = target;
  const shown = await readShown(commandDeps, { person, channelId: origin.channelId, action, object, given });
  if (shown?.token !== token) return outdated(`${verbWord(action.name)} ${typedName(object)}`, shown, token);
  const values: Record<string, string> = { ...given };
  for (const [param, present] of shown.values) {
    const typed = given[param] ?? "";
    if ("text" in present)
      values[param] = typed === "" || typed === present.text ? "" : (present.changed?.(typed) ?? typed);
    else if ("document" in present) {
      const edited = submitted[param] ?? "";
      const changes = edited.trim() === "" ? {} : await present.changes(edited, commandDeps.deps.manifests);
      if (isRefusal(changes)) return changes;
      Object.assign(values, { [param]: "" }, changes);
    } else {
      const changes = findChanges(present, param, submitted);
      if (isRefusal(changes)) return changes;
      values[param] = formatKeyValues(changes);
    }
  }
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ""));
}

function outdated(command: string, shown: Shown | null, token: string): Refusal {
  const message =
    shown === null
      ? "The present values can't be read again, so the bot can't tell what you changed."
      : isSameSubject(shown.token, token)
        ? "Somebody has changed these values since the form opened."
        : "You changed the target after these values were loaded.";
  return refuse("bad-argument", message, `Copy your changes, and open the form again: \`/ops ${command}\``);
}
