// Builds the form of any verb from its parameters, filled in with what is known.

import { withTimeout } from "../../core/async/timeout.ts";
import { pluginOfVerb } from "../../core/config/plugins.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import type { CommandInput, FieldOption, Form, FormField, FormValues } from "../../core/ports/surface.ts";
import type { RoleConfig } from "../../core/records/access.ts";
import { isRefusal } from "../../core/refusal.ts";
import { escapedText } from "../../core/verbs/command-text.ts";
import { verbWord } from "../../core/verbs/verb-aliases.ts";
import { commandText, type DefaultScope, type Parsed, resolveTarget } from "../../dispatch/api/arguments.ts";
import { createAudience, mayShow, statusRights } from "../../dispatch/api/reads.ts";
import type { CommandDeps } from "../../dispatch/handling.ts";
import { capitalizeLabel, fieldHint, fieldLabel } from "./labels.ts";
import { withNamedCommands, withNamedQueries } from "./named-commands.ts";
import { objectOption, revisionOptions, roleOptions } from "./options.ts";
import { withPresentValues } from "./present/fields.ts";
import { formQuestions, type Question } from "./questions.ts";
import { formCommandText, withValues } from "./values.ts";

export interface FormContext {
  readonly input: CommandInput;
  readonly person: Person;
  readonly parsed: Parsed;
  readonly context: DefaultScope;
}

export async function buildForm(commandDeps: CommandDeps, context: FormContext, given: FormValues): Promise<Form> {
  const { parsed } = context;
  const { action } = parsed;
  const questions = formQuestions(action, given);
  const found = await targetField(commandDeps, context, { questions, given });
  const values = found === null ? given : { ...given, [found.key]: found.option?.value ?? "" };
  const fields = await Promise.all(
    questions.map((question) => buildField(commandDeps, { ...context, values }, question)),
  );
  const text = formCommandText(parsed);
  const kept = text.slice(verbWord(action.name).length).trim();
  const count =
    action.name === "scale" && found?.object ? await currentCountText(commandDeps, context, found.object) : "";
  const reloads = (name: string): boolean =>
    (action.present !== undefined && name === "target") ||
    questions.some(({ picker }) => picker.kind === "revision" && picker.of === name);
  const form: Form = {
    verb: action.name,
    title: formTitle(action.name),
    intro: `${action.summary}.${kept && ` With: ${kept}`}`,
    submit: submitLabel(parsed),
    text,
    byParams: true,
    reopen: escapedText(
      commandText(action, found?.option ? { ...parsed.typed, [found.key]: found.option.value } : parsed.typed, {
        ...parsed,
        place: parsed,
      }),
    ),
    fields: fields.map((field) => ({
      ...field,
      ...(field.name === "replicas" && count !== "" && { hint: `${count} ${field.hint}`.trim() }),
      ...(field.name === found?.key && found.option && { options: [found.option] }),
      ...(reloads(field.name) && { reloads: true }),
    })),
  };
  if (action.needs.includes("namedCommands") && action.kind === "change")
    return withNamedCommands(commandDeps.deps, form, found?.object);
  if (action.needs.includes("namedQueries") && action.kind === "change")
    return withNamedQueries(commandDeps.deps, form, values.database);
  if (action.present === undefined || found?.object === undefined) return form;
  const reader = { person: context.person, channelId: context.input.origin.channelId };
  return withPresentValues(commandDeps, { ...reader, action, object: found.object, given }, form);
}

function submitLabel({ action, dryRun }: Parsed): string {
  if (action.name === "cancel") return "Cancel the request";
  return action.kind === "change" && !dryRun ? "Request" : action.kind === "own" ? "Submit" : "Show";
}

/** The form must open within three seconds. */
const countTimeoutMs = 300;

/** Reads the replica count from the watch cache, if the person may see it. The text names the workload, which can be changed. */
async function currentCountText({ deps }: CommandDeps, { person }: FormContext, object: ObjectRef): Promise<string> {
  const overview = deps.clusters.get(object.cluster)?.overview({ kind: "workload", object });
  const row = overview?.live === true ? overview.workloads[0] : undefined;
  if (row === undefined) return "";
  const mayRead = createAudience(deps, [person])(statusRights(object)).catch(() => false);
  return (await withTimeout(deps.clock, countTimeoutMs, mayRead, () => false))
    ? `${object.name} has ${row.desired} now.`
    : "";
}

/**
 * Returns the object that the typed name, the thread or the incident refers to. There is no option if the text is only
 * a kind or a namespace. null leaves the text unchanged.
 */
async function targetField(
  commandDeps: CommandDeps,
  { parsed, person, context }: FormContext,
  { questions, given }: { readonly questions: readonly Question[]; readonly given: FormValues },
): Promise<{ readonly key: string; readonly option?: FieldOption; readonly object?: ObjectRef } | null> {
  const { key, param } = questions.find((question) => question.param.target?.scope === "object") ?? {};
  if (key === undefined || param?.target === undefined) return null;
  const { action, cluster, namespace } = parsed;
  const lookup = { verb: action.name, text: given[key], cluster, namespace, spec: param.target, context };
  const target = await resolveTarget(commandDeps.portsFor(person, action).clusters, {
    ...lookup,
    commandWith: () => "",
  });
  if (isRefusal(target)) return target.code === "missing-argument" ? { key } : null;
  const isShown = target.kind === "object" && mayShow(commandDeps.deps, person, target);
  return isShown ? { key, option: objectOption(target.object), object: target.object } : null;
}

type FieldContext = FormContext & { readonly values: FormValues };

async function buildField(commandDeps: CommandDeps, context: FieldContext, question: Question): Promise<FormField> {
  const { parsed, person, values } = context;
  const { key, picker, isRequired } = question;
  const initial = values[key] ?? "";
  const field: FormField = {
    name: key,
    label: fieldLabel(parsed.action, question),
    hint: fieldHint(parsed.action, question),
    kind: "text",
    optional: !isRequired,
    choices: [],
    initial,
  };
  switch (picker.kind) {
    case "text":
      return question.param.place === "verbatim" ? { ...field, isMultiline: true } : field;
    case "name": {
      const isInCluster = ({ bound }: RoleConfig): boolean => bound.kind !== "membership";
      const needsPlace = parsed.action.name === "grant" && commandDeps.deps.inForce().access.roles.every(isInCluster);
      return { ...field, kind: "search", ...(needsPlace && { optional: false, hint: "" }) };
    }
    case "place":
    case "request":
    case "grant":
    case "duration":
      return { ...field, kind: "search" };
    case "person": {
      const isSelf = /^(me|myself)$/i.test(initial) || (initial === "" && parsed.action.name === "grant");
      return { ...field, kind: "person", initial: isSelf ? `@${person.account.userId}` : initial };
    }
    case "choice":
      return withOptions(
        field,
        picker.choices.map((value) => ({ value, label: value })),
      );
    case "role":
      return withOptions(field, roleOptions(commandDeps.deps, person));
    case "revision": {
      const history = commandDeps.deps.verbs.get(picker.history);
      const name = values[picker.of] ?? "";
      if (history === undefined || name === "")
        return { ...field, hint: `${field.hint} Revisions are listed after your choice above.` };
      const reader = { ...context, channelId: context.input.origin.channelId };
      const options = await revisionOptions(
        commandDeps,
        reader,
        withValues({ ...parsed, action: history }, { [picker.of]: name }),
      );
      return { ...withOptions(field, options), dependsOn: picker.of };
    }
  }
}

/** A typed value that is not an option stays as text, so that it is neither lost nor replaced. */
function withOptions(field: FormField, options: readonly FieldOption[]): FormField {
  const isListed = options.some(({ value }) => field.initial === "" || value === field.initial);
  return isListed ? { ...field, kind: "choice", options } : field;
}

/** A plugin's name may be an abbreviation, so it stays as people type it. */
function formTitle(verb: string): string {
  if (pluginOfVerb(verb) !== null) return verb.replace("/", " ");
  return verb === "cancel" ? "Cancel a request" : capitalizeLabel(verbWord(verb));
}
