// Turns a plugin's plan into a draft, field by field. No other field of a draft is within a plugin's reach.

import type { RiskFact } from "../../../core/policy/risk.ts";
import type { Invocation, Undo } from "../../../core/records/plan.ts";
import { visible } from "../../../core/text/visible.ts";
import { dayMs } from "../../../core/time/duration.ts";
import type { SystemDraft } from "../change.ts";
import { orThrow } from "./call.ts";
import { changesOf, type Host } from "./host.ts";
import { commandArgs, settleArgs } from "./params.ts";
import { commandLine } from "./results.ts";
import * as is from "./shapes.ts";

const sentence = commandLine(1_000);
const count = is.integer(0, Number.MAX_SAFE_INTEGER);

/** It is never cut or escaped: `apply` must get the name that people and rules saw. */
const target: is.Shape<string> = (value, path) => {
  const name = is.string(600)(value, path);
  const isPlain = name !== "" && name === visible(name).trim();
  return isPlain ? name : is.mustBe(path, "a name without invisible characters, or spaces at its ends");
};

const risk: is.Shape<RiskFact> = (value, path) => {
  const { kind, level, message } = is.object({
    kind: is.oneOf("deletion", "data-loss", "secret-change", "runs-code", "scale-down", "scale-to-zero"),
    level: is.oneOf("high", "medium", "low"),
    message: sentence,
  })(value, path);
  return { kind, level, says: message, object: "" };
};

/** Only the plugin's own changes with their own parameters, so it can name no other verb or server. */
function command(host: Host): is.Shape<Invocation> {
  return (value, path) => {
    const changes = changesOf(host);
    const { verb, args } = is.object({ verb: is.oneOf(...changes.keys()), args: is.json })(value, path);
    return { verb: host.verbName(verb), args: commandArgs(changes.get(verb)?.params)(args, `${path}.args`) };
  };
}

/** Rules must see it as they would if it were typed. A built-in system spells its commands out itself. */
function requiredCommand(host: Host): is.Shape<Invocation> {
  return (value, path) => {
    const { verb, args } = command(host)(value, path);
    const key = String(is.fieldOf(value, "verb"));
    const change = host.builtIn === undefined ? host.plugin.verbs[key] : undefined;
    const call = { plugin: host.plugin.name, what: `${key}.normalize` };
    return { verb, args: change === undefined ? args : orThrow(settleArgs(change, args, call)) };
  };
}

function undo(host: Host): is.Shape<Undo> {
  return (value, path) => {
    if (is.fieldOf(value, "impossible") !== undefined) {
      const { impossible } = is.object({ impossible: sentence })(value, path);
      // After “Undo:”, a bare reason would read like a way to undo. A built-in system words the whole line.
      return { kind: "none", because: host.builtIn === undefined ? `Not possible. ${impossible}` : impossible };
    }
    const { title, ...rest } = is.jsonObject(value, path);
    return { kind: "command", invocation: command(host)(rest, path), says: sentence(title, `${path}.title`) };
  };
}

const planShape = (host: Host) =>
  is.object({
    title: commandLine(700),
    target,
    input: is.optional(is.jsonObject),
    before: is.optional(is.jsonObject),
    payload: is.optional(is.jsonObject),
    facts: is.optional(is.list(sentence, 10)),
    notes: is.optional(is.list(sentence, 10)),
    risks: is.optional(is.list(risk, 10)),
    operation: is.optional(is.oneOf("create", "update", "delete")),
    replicas: is.optional(is.object({ before: count, after: count })),
    undo: is.optional(undo(host)),
    alsoRequires: is.optional(is.list(requiredCommand(host), 200)),
    verifyWithinMs: is.optional(is.integer(0, 366 * dayMs)),
  });

export function draft(host: Host, key: string): is.Shape<SystemDraft> {
  return (value, path) => {
    const plan = planShape(host)(value, path);
    const { operation, replicas, verifyWithinMs } = plan;
    if (replicas !== undefined && operation === undefined) return is.mustBe(`${path}.operation`, "set with replicas");
    const turn = host.builtIn?.[key]?.turn;
    return {
      title: plan.title,
      effect: host.effectName(key),
      on: plan.target,
      input: plan.input ?? {},
      before: plan.before ?? null,
      ...(plan.payload && { unshown: plan.payload }),
      ...(operation && { counts: { operation, ...(replicas && { replicas }) } }),
      ...(turn && { turn }),
      notes: plan.notes ?? [],
      undo: plan.undo ?? { kind: "none", because: "The plugin offers no undo." },
      plan: {
        risks: plan.risks ?? [],
        ...(plan.facts && { highlights: plan.facts }),
        ...(plan.alsoRequires && { alsoDecidedAs: plan.alsoRequires }),
        ...(verifyWithinMs !== undefined && { verifyWithinMs }),
      },
    };
  };
}
