// Answers a wish for a change that no command fits: says what can't be done, and names the way.

import { usagePart } from "../../core/hint.ts";
import { asOffer, isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { verbWord } from "../../core/verbs/verb-aliases.ts";
import type { FailedCommand } from "../../dispatch/handling.ts";
import type { Parsed } from "../../dispatch/resolve/parsed.ts";
import type { DefaultScope } from "../../dispatch/resolve/target-query.ts";
import type { UnmetWish } from "./phrases/understand.ts";
import { toChoices } from "./reply.ts";

/** Returns null for a line that begins with a changing verb and has no known way: the verb's own refusal says more. */
export function refuseWish({ way, nearest }: UnmetWish, { code, parsed }: FailedCommand): Refusal | null {
  const isRead = !isRefusal(parsed) && parsed.action.kind === "read";
  if (way === null && code !== "no-such-verb" && !isRead) return null;
  const verb = nearest === null ? null : verbWord(nearest);
  const { cannot, hint, read } = way ?? {
    cannot: "tell which change you mean",
    hint:
      verb === null
        ? "To search the commands: `/ops help WORD`. Any field of an object can be changed with a manifest: `/ops apply`"
        : `The nearest command is \`/ops help ${verb}\`, but it does not fit all of your words.`,
    read: `help ${verb ?? "apply"}`,
  };
  const message = `The bot can't ${cannot}, so nothing was requested.`;
  return asOffer(refuse(code ?? "bad-argument", message, hint, toChoices([read])));
}

/** Refuses a change whose target neither the phrase, nor its thread, nor its incident names. */
export function checkHasTarget(meant: Parsed, scope: DefaultScope, { code }: FailedCommand): Refusal | null {
  const { action, typed, namespace } = meant;
  const needsTarget =
    action.kind === "change" && action.params.target?.target?.scope === "object" && !action.params.target.optional;
  const hasTarget = (typed.target ?? namespace ?? scope.service ?? scope.objects[0]) !== undefined;
  if (!needsTarget || hasTarget) return null;
  const verb = verbWord(action.name);
  const message = "The bot can't tell which target you mean, so nothing was requested.";
  const hint = ["Add its name, or type the verb alone for a form.", usagePart(`help ${verb}`)];
  return asOffer(refuse(code ?? "missing-argument", message, hint, toChoices([`help ${verb}`])));
}
