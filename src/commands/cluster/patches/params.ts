// Defines the parameters of `patch`.

import { jsonPatch, mergePatch, strategicMerge } from "../../../changes/drafts/change.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { moreTargets } from "../../../core/verbs/more-targets.ts";
import { type ArgsOf, flag, onOff, parsedFlag, parsedListFlag, target } from "../../../core/verbs/params.ts";
import { quoteValue } from "../../../core/verbs/value-quoting.ts";
import { undoIfWorseFlag, viaFlag } from "../edits/edit-flags.ts";
import { readTaints } from "./taints.ts";

export const contentTypes = { strategic: strategicMerge, merge: mergePatch, json: jsonPatch } as const;

export type PatchType = keyof typeof contentTypes;

function readType(text: string): PatchType | Refusal {
  const type = text.toLowerCase();
  if (type === "strategic" || type === "merge" || type === "json") return type;
  return refuse(
    "bad-argument",
    `--type takes strategic, merge or json, not “${text}”.`,
    "Without it, it is strategic.",
  );
}

export const patchParams = {
  target: target({ kinds: [], scope: "object", label: "Object", summary: "the object, with its kind" }),
  others: moreTargets(1, "its name, after a kind"),
  type: parsedFlag({ usage: "strategic|merge|json", summary: "as in kubectl; strategic if left out" }, readType),
  patch: {
    ...flag({ usage: "PATCH", summary: "JSON or YAML, in single quotes; also -p", formSummary: "JSON or YAML" }),
    spell: quoteValue,
    // Only the object tells whether a value is a secret.
    hide: () => "PATCH",
  },
  taints: parsedListFlag({ usage: "TAINTS", summary: "for a node: KEY=VALUE:EFFECT, or KEY- to remove" }, readTaints),
  noOverwrite: onOff("refuse to replace a label, an annotation or a taint"),
  undoIfWorse: undoIfWorseFlag,
  via: viaFlag,
};

export type PatchArgs = ArgsOf<typeof patchParams>;
