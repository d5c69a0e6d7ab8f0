// Turns the parameters of a plugin's verb into the bot's own, from which parsing, help and the form follow.
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { TypedArgs } from "../../../core/verbs/context.ts";
import { onOff, type Param, type Params, parsedWord, wholeNumber } from "../../../core/verbs/params.ts";
import type * as api from "../../../plugin/index.ts";
import { callPluginSync, type PluginCall } from "./call.ts";
import { readResult } from "./results.ts";
import * as is from "./shapes.ts";

export const maxInteger = 999_999_999;

const typedArgs = (params: api.Params = {}): is.Shape<TypedArgs> =>
  is.record(is.string(), is.oneOf(...Object.keys(params)));

/** The arguments of a command in a plan, as a person would type them. */
export function commandArgs(params: api.Params = {}): is.Shape<TypedArgs> {
  return (value, path) => {
    const given = is.record(is.json, is.oneOf(...Object.keys(params)))(value, path);
    const typed = Object.entries(given).flatMap(([name, arg]) => {
      const text = typeArg(arg, params[name]?.type === "boolean", `${path}.${name}`);
      return text === null ? [] : [[name, text] as const];
    });
    return Object.fromEntries(typed);
  };
}

/** null for a switch that is off. Any text would turn it on. */
function typeArg(arg: unknown, isSwitch: boolean, path: string): string | null {
  if (typeof arg === "string") return arg;
  if (!isSwitch) return typeof arg === "number" ? String(arg) : is.mustBe(path, "a string or a number");
  return is.oneOf(true, false)(arg, path) ? "" : null;
}

export function toParams(params: api.Params, call: PluginCall): Params {
  return Object.fromEntries(Object.entries(params).map(([name, param]) => [name, toParam(name, param, call)]));
}

function toParam(name: string, param: api.Param, call: PluginCall): Param<unknown> {
  if (param.type === "boolean") return onOff(param.summary);
  const choices = param.type === "string" ? param.choices?.join("|") : undefined;
  // An agent's tool gets the bounds in its schema.
  const bounds = param.type === "integer" ? boundsOf(param) : {};
  // A plugin has one summary for help and the form, where a value needs no quotes.
  const formSummary = param.summary.replace(/[,;] in quotes.*/, "");
  const help = {
    usage: param.placeholder ?? choices ?? name.toUpperCase(),
    summary: param.summary,
    formSummary,
    ...bounds,
  };
  const read: (text: string) => unknown =
    param.type === "integer"
      ? wholeNumber({ ...help, ...boundsOf(param) })
      : (text) => checkString(text, param, call) ?? text;
  const place = param.positional ? "word" : "flag";
  if (param.required && param.default === undefined) return { ...parsedWord(help, read), place };
  return { ...help, place, optional: true, read: (text) => (text === undefined ? param.default : read(text)) };
}

const boundsOf = ({ min = 0, max = maxInteger }: api.IntegerParam): Record<"min" | "max", number> => ({ min, max });

const nothing: is.Shape<null> = (value, path) => (value === null ? null : is.mustBe(path, "a refusal, or nothing"));

function checkString(text: string, param: api.StringParam, call: PluginCall): Refusal | null {
  if (param.choices?.includes(text) === false)
    return refuse("bad-argument", `“${text}” is not one of the choices.`, `Use ${param.choices.join(" or ")}.`);
  return callPluginSync(call, () => readResult(nothing, param.validate?.(text)));
}

/** Spells out the defaults, so that leaving out a flag gets past no rule. The plugin can't touch the choice of server. */
export function settleArgs(verb: api.AnyVerb, typed: TypedArgs, call: PluginCall): TypedArgs | Refusal {
  const { params = {}, normalize = (args) => args } = verb;
  const defaults = Object.entries(params).flatMap(([name, param]) =>
    param.type === "boolean" || param.default === undefined ? [] : [[name, String(param.default)] as const],
  );
  const { own = [], others = [] } = Object.groupBy(Object.entries(typed), ([name]) =>
    Object.hasOwn(params, name) ? "own" : "others",
  );
  const args = Object.fromEntries([...defaults, ...own]);
  const settled = callPluginSync(call, () => readResult(typedArgs(params), normalize(args)));
  return isRefusal(settled) ? settled : { ...Object.fromEntries([...others, ...defaults]), ...settled };
}
