// Builds a form's labels and hints from the parameters' names and summaries.

import type { AnyAction } from "../../core/verbs/action.ts";
import { flagName } from "../../dispatch/api/arguments.ts";
import { exampleValue } from "../../language/parse/whole-command.ts";
import type { Question } from "./questions.ts";

const labelsByPlaceholder: ReadonlyMap<string, string> = new Map([
  ["DURATION", "For how long"],
  ["PERSON", "Who"],
  ["@PERSON", "Who"],
  ["SCOPE", "Where"],
  ["PLACE", "Where"],
  ["REVISION", "Revision"],
  ["REQUEST", "Request"],
  ["GRANT", "Access"],
  ["PID", "Process id"],
  ["REASON", "Reason"],
  ["DATE", "New date"],
  ["TS", "Message"],
  ["MATCHERS", "Which alerts"],
  ["CONTAINER=IMAGE", "New image"],
  ["pods|nodes", "Pods or nodes"],
]);

/** Labels by verb and parameter. The first word of a verb stands for its whole family. */
const labelsByParam: ReadonlyMap<string, string> = new Map([
  ["run.target", "Runbook or CronJob"],
  ["incident checklist.name", "Checklist"],
  ["unfreeze.name", "Freeze"],
  ["can-i.verb", "Command"],
  ["followup.id", "Follow-up"],
  ["unsilence.id", "Silence"],
  ["incident merge.into", "Into which incident"],
  ["helm diff.from", "From revision"],
  ["helm diff.to", "To revision"],
  ["helm upgrade.set", "Values"],
  ["set config.data", "Keys and values"],
  ["promotion.from", "From environment"],
  ["promotion.to", "To environment"],
  ["reach.target", "From"],
  ["shorten.to", "New length"],
  ["extend.for", "How much longer"],
  ...["validate", "quarantine", "unquarantine"].map((verb) => [`${verb}.target`, "Dataset"] as const),
  ...["sync", "suspend", "unsuspend"].map((verb) => [`${verb}.target`, "App"] as const),
  ["autoscale.target", "Workload"],
  ["autoscale.min", "Minimum"],
  ["autoscale.max", "Maximum"],
  ["spark.target", "Spark application"],
  ["backup.target", "Backup schedule"],
]);

export const capitalizeLabel = (text: string): string =>
  text.replace(/^(?:(?:sql|db)\b|.)/, (start) => start.toUpperCase());

export function fieldLabel({ name }: AnyAction, { key, param }: Question): string {
  const [family] = name.split(" ");
  const customLabel = labelsByParam.get(`${name}.${key}`) ?? labelsByParam.get(`${family}.${key}`);
  if (param.target !== undefined && param.target.scope !== "object") return "Where";
  if (customLabel !== undefined) return customLabel;
  if (param.target === undefined && param.usage !== "TARGET")
    return (
      (param.usage === "DURATION" && key !== "for" ? undefined : labelsByPlaceholder.get(param.usage)) ?? formatKey(key)
    );
  return param.target?.label ?? formatKey(key);
}

const formatKey = (key: string): string => capitalizeLabel(flagName(key).replaceAll("-", " "));

/** Returns "" if the summary would only repeat the label, or explain how to type a value that the form lets people pick. */
export function fieldHint(action: AnyAction, question: Question): string {
  const { key, param, picker, isRequired } = question;
  if (["person", "role", "choice", "request", "grant"].includes(picker.kind)) return "";
  if ((picker.kind === "name" && isRequired) || param.target?.endsText !== undefined) return "";
  const repeatsLabel =
    param.summary.replace(/^(the|an?) /, "").toLowerCase() === fieldLabel(action, question).toLowerCase();
  const summary = repeatsLabel || param.summary === "why" ? "" : (param.formSummary ?? param.summary);
  const needsSample = picker.kind === "text" && isRequired && param.usage !== "N" && !param.hasExample;
  const sample = needsSample && key !== "reason" ? exampleValue(action, key) : undefined;
  return [summary && `${capitalizeLabel(summary)}.`, sample && `For example: ${sample}`].filter(Boolean).join(" ");
}
