// `dataos apply`: creates or replaces one resource from its manifest, which is validated before DataOS is called.

import { type JsonObject, textAt } from "../../../core/json/json.ts";
import type { ManifestDocument } from "../../../core/ports/manifests.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { visibleLines } from "../../../core/text/visible.ts";
import type { AnyAction } from "../../../core/verbs/action.ts";
import { document, onOff } from "../../../core/verbs/params.ts";
import { findErrors, findPlaceholders } from "../check.ts";
import { findResource } from "../poros.ts";
import { parseRef, workspaceParam } from "../ref.ts";
import { looksSecret, resourceDefinition } from "../resource.ts";
import { checkGrantsNoAccess, findUserErrors, withOwnerAndRunAsUser } from "../rights.ts";
import { system } from "../system.ts";
import { applyDraft } from "./apply-draft.ts";

const change = system.change({
  name: "dataos apply",
  intent: "apply",
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  summary: "Create or replace a resource from its manifest",
  examples: ["dataos apply -w public because the new export is ready"],
  params: {
    manifest: document("the YAML of one DataOS resource"),
    workspace: workspaceParam,
    disableInterpolation: onOff("send $NAME in the manifest as it stands"),
  },
  observe: async ({ api, userOf, runAsUsers, longestRunMs }, args, { person }, manifests) => {
    const read = await manifests.read(args.manifest, "maps");
    const written = isRefusal(read) ? hideQuotedYaml(read, args.manifest) : singleResource(read);
    if (isRefusal(written)) return written;
    const definition = resourceDefinition(written);
    const errors = [...findErrors(definition), ...(args.disableInterpolation ? [] : findPlaceholders(definition))];
    const invalid = checkGrantsNoAccess(definition) ?? manifestRefusal(errors);
    if (invalid !== null) return invalid;
    const ref = parseRef(
      { type: textAt(definition, "type"), name: textAt(definition, "name"), workspace: args.workspace },
      { verb: "apply" },
    );
    if (isRefusal(ref)) return ref;
    const manifestWorkspace = textAt(written, "workspace");
    if (ref.workspace !== "" && manifestWorkspace !== "" && manifestWorkspace !== ref.workspace)
      return refuse(
        "bad-argument",
        `The manifest names the workspace “${manifestWorkspace}”, and the command ${ref.workspace}.`,
        "Name it with -w too, or take it out of the manifest.",
      );
    const user = await userOf(person);
    if (isRefusal(user)) return user;
    const live = await findResource(api, ref);
    if (isRefusal(live)) return live;
    const actor = { user, runAsUsers, live };
    const refusal = (live && checkGrantsNoAccess(live)) ?? manifestRefusal(findUserErrors(definition, actor));
    return refusal ?? { ref, live, user, longestRunMs, resource: withOwnerAndRunAsUser(definition, actor) };
  },
  decide: (facts, _args, commandContext) => applyDraft(facts, commandContext),
});

export const apply: AnyAction = {
  ...change,
  settle: (args) => ({ ...args, workspace: args.workspace || "public" }),
};

/** The YAML reader quotes what it can't parse, and recognizes only Kubernetes secrets. */
function hideQuotedYaml(refusal: Refusal, manifest: string): Refusal {
  if (refusal.code !== "bad-yaml" || !looksSecret(manifest)) return refusal;
  const line = /\bline (\d+)/i.exec(refusal.message)?.[1];
  const message = `The manifest is not valid YAML${line === undefined ? "" : ` in line ${line}`}. It may hold a secret, so it is not quoted.`;
  return refuse(
    "bad-yaml",
    message,
    "Check the indentation, and put values with special characters into single quotes.",
  );
}

function singleResource([first, ...others]: readonly ManifestDocument[]): JsonObject | Refusal {
  if (first === undefined || others.length > 0)
    return refuse(
      "bad-argument",
      `The manifest has ${others.length + 1} documents.`,
      "Apply each resource by itself: `/ops dataos apply`",
    );
  if (first.content.apiVersion !== undefined)
    return refuse("bad-argument", "This manifest is for Kubernetes, not for DataOS.", "Type `/ops apply`");
  // YAML reads 0123 as 83 and no as false. Such fields are reported without their values, which may be secrets.
  const doubtful = (first.readAs ?? []).map(
    ({ field }) => `${field}: YAML would change this value; quote it, or write it plainly`,
  );
  return manifestRefusal(doubtful) ?? first.content;
}

const maxErrors = 12;

function manifestRefusal(errors: readonly string[]): Refusal | null {
  if (errors.length === 0) return null;
  const more = errors.length > maxErrors ? [`and ${errors.length - maxErrors} more`] : [];
  const lines = [
    `The manifest has ${errors.length === 1 ? "an error" : `${errors.length} errors`}:`,
    ...errors.slice(0, maxErrors),
    ...more,
  ];
  return refuse(
    "incomplete-object",
    visibleLines(redact(lines.join("\n"))),
    "Nothing was sent. Correct the manifest and send it again.",
  );
}
