// Shared parameters and form fields of the `operator` and `resource` verbs.

import type { FormField } from "../../core/ports/surface.ts";
import { type Refusal, refuse } from "../../core/refusal.ts";
import type { TypedArgs } from "../../core/verbs/context.ts";
import { parsedFlag, parsedWord } from "../../core/verbs/params.ts";
import { isName, type Place } from "../../operator-kit/protocol.ts";

export const defaultWorkspace = "public";

export function readName(text: string): string | Refusal {
  if (isName(text)) return text;
  return refuse(
    "bad-argument",
    `“${text}” is not a valid name.`,
    "Use up to 48 lower-case letters, digits and hyphens.",
  );
}

export const workspaceParam = parsedFlag({ usage: "WORKSPACE", summary: "short: -w; public if left out" }, readName);
export const placeParams = {
  name: parsedWord({ usage: "NAME", summary: "the resource" }, readName),
  workspace: workspaceParam,
};

export const resourcePlace = (args: { readonly name: string; readonly workspace: string | undefined }): Place => ({
  workspace: args.workspace ?? defaultWorkspace,
  name: args.name,
});

/** Rules see the workspace even if nobody typed it. */
export const withWorkspace = (args: TypedArgs): TypedArgs => ({
  ...args,
  workspace: args.workspace ?? defaultWorkspace,
});

export const resourceCommand = (verb: string, { workspace, name }: Place): string =>
  `resource ${verb} ${name} -w ${workspace}`;

export function textField(name: string, more: Partial<FormField> & Pick<FormField, "label" | "hint">): FormField {
  return { name, kind: "text", optional: true, choices: [], initial: "", ...more };
}

export const reasonField = (initial = "") =>
  textField("reason", { label: "Reason", hint: "Approvers read it", initial });

export const manifestForm = (title: string) => ({
  title,
  intro: "The manifest is checked first. Nothing is sent before it is approved.",
  fields: [
    textField("manifest", { label: "Manifest", hint: "YAML or JSON; or upload a file below", kind: "manifest" }),
    reasonField(),
  ],
});
