// Converts between a parsed command and the values of its form. A value is never parsed as a part of a command.

import type { FormValues } from "../../core/ports/surface.ts";
import { detailOf, isRefusal, type Refusal } from "../../core/refusal.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import { commandText, type Parsed } from "../../dispatch/api/arguments.ts";
import { plainText } from "../../language/parse/tokens.ts";
import { readFieldText } from "../../language/parse/verbatim/readings.ts";
import { joinValues, splitValues } from "./compound.ts";
import { allQuestions, type Question, staysInText } from "./questions.ts";

export function toFormValues({ action, typed, reason }: Parsed): FormValues {
  return { ...splitValues(action.name, typed), ...(reason === null ? {} : { reason }) };
}

/** The part of the command that has no field: the verb, its switches, and its cluster and namespace. */
export function formCommandText(parsed: Parsed): string {
  const { action, typed, dryRun, share } = parsed;
  const kept = Object.entries(action.params).filter(([key, param]) => staysInText(key, param) && key in typed);
  const switches = Object.fromEntries(kept.map(([key]) => [key, typed[key] ?? ""]));
  return escapedText(commandText(action, switches, { dryRun, share, place: parsed }));
}

/** Returns the verb's filled-in fields, with quotes and spaces normalized as in a typed command. Pairs and text that runs stay exact. */
export function cleanValues({ action }: Parsed, values: FormValues): FormValues {
  return Object.fromEntries(
    allQuestions(action).flatMap(({ key, param }) => {
      const text = Object.hasOwn(values, key) ? (values[key] ?? "") : "";
      const hasPairs =
        param.isKeyValues || (param.usage === "COMMAND" && /^\s*(?:set +(?:env|config)|exec|sql) /i.test(text));
      const exact = param.place === "verbatim" ? text.replaceAll("\r\n", "\n") : hasPairs ? text : null;
      const value = exact?.trim() ?? plainText(escapedText(text));
      return value === "" ? [] : [[key, value]];
    }),
  );
}

/** Field → what is wrong with its value. Targets are looked up later. */
export function checkValues({ action }: Parsed, values: FormValues): ReadonlyMap<string, Refusal> {
  return new Map(
    allQuestions(action).flatMap((question) => {
      const { key, param } = question;
      const read = readValue(param, toArguments(question, values[key])[key]);
      return isRefusal(read) ? [[key, withoutPlaceholder(read)] as const] : [];
    }),
  );
}

/** The message may name the parameter by its placeholder, which a form does not show. */
function withoutPlaceholder(refusal: Refusal): Refusal {
  const statement = detailOf(refusal, "statement");
  if (statement === undefined || !/^[A-Z]+$/.test(statement.subject)) return refusal;
  return { ...refusal, message: `It ${statement.predicate}.` };
}

function readValue(param: Question["param"], text: string | undefined): unknown {
  if (param.place === "target") return null;
  return param.place === "verbatim" && text !== undefined ? readFieldText(text, param) : param.read(text);
}

/** `parsed` is the parsed `text` of the form. */
export function withValues(parsed: Parsed, values: FormValues): Parsed {
  const { action } = parsed;
  const formArgs = Object.assign(
    {},
    ...allQuestions(action).map((question) => toArguments(question, values[question.key])),
  );
  if (action.kind !== "change") return { ...parsed, typed: { ...parsed.typed, ...joinValues(action.name, formArgs) } };
  const { reason = null, ...args } = formArgs;
  return { ...parsed, typed: { ...parsed.typed, ...joinValues(action.name, args) }, reason };
}

/** A release is one name in a form, `CLUSTER:NAMESPACE/NAME`, and three arguments of a verb. */
function toArguments({ key, param }: Question, value: string | undefined): FormValues {
  if (value === undefined) return {};
  const releaseMatch = param.usage === "RELEASE" ? /^(?:([^:/\s]+):)?([a-z0-9-]+)\/([^/]+)$/.exec(value) : null;
  if (releaseMatch === null) return { [key]: value };
  const [, cluster, namespace = "", name = ""] = releaseMatch;
  return { [key]: name, namespace, ...(cluster === undefined ? {} : { cluster }) };
}
