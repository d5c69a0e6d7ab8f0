// Translates kubectl's patch and delete. `patch-line.ts` has respelled label, annotate and taint as patch by now.

import { at, type Json, mapAt, textAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { checkKeyValues } from "../../../core/verbs/key-values.ts";
import { escapeValue, fromEscaped } from "../../../core/verbs/value-quoting.ts";
import { singleTarget } from "./kubectl-target.ts";
import { flagValue, harmless, type Translation } from "./line.ts";

export const patchTranslations: readonly Translation[] = [
  {
    typed: "patch",
    command: (line) => (flagValue(line, "all", "l", "selector", "field-selector") === undefined ? null : "help patch"),
    instead: "A patch, a label, an annotation or a taint goes to one object. Name it, and use a command for each.",
  },
  {
    typed: "patch",
    command: (line) => patchCommand(singleTarget("")(line)?.trim() ?? "", flagValue(line, "p", "patch") ?? ""),
    valueFlags: "p patch patch-file",
    flags: { type: (value) => (/^(?:merge|strategic)$/.test(value) ? "" : null) },
  },
  {
    typed: "patch",
    command: (line) => singleTarget("patch")(line) ?? `patch ${line.words.join(" ")}`,
    valueFlags: "p patch patch-file taints",
    flags: { p: "--patch {}" },
  },
  {
    typed: "label|annotate|taint",
    command: "help patch",
    instead: "It needs an object, and KEY=VALUE or KEY- after it. To see the present ones: `/ops describe TARGET`",
  },
  {
    typed: "delete",
    command: (line) => singleTarget("delete")(line) ?? `delete ${line.words.join(" ")}`,
    flags: { ...harmless("ignore-not-found"), f: "--filename {}" },
  },
];

const switches = [
  [/^(?:no|nodes?)$/, "unschedulable", "cordon", "uncordon"],
  [/^(?:cj|cronjobs?)$/, "suspend", "pause", "resume"],
  [/^deploy(?:ments?)?$/, "paused", "pause", "resume"],
] as const;

/** Returns null unless one verb does all that the merge patch does. */
function patchCommand(target: string, text: string): string | null {
  const patch = tryJson(fromEscaped(text)) ?? null;
  const [kind = "", name] = target.toLowerCase().split("/");
  const hasOnly = (path: readonly string[], ...keys: readonly string[]): boolean => {
    const found = Object.keys(mapAt(patch, ...path));
    return found.length > 0 && found.every((key) => keys.includes(key));
  };
  if (name === undefined) return null;
  for (const [kinds, field, whenOn, whenOff] of switches) {
    const value = at(patch, "spec", field);
    if (kinds.test(kind) && hasOnly([], "spec") && hasOnly(["spec"], field) && typeof value === "boolean")
      return `${value ? whenOn : whenOff} ${target}`;
  }
  if (/^(?:cm|configmaps?)$/.test(kind) && hasOnly([], "data")) return configCommand(target, patch);
  if (/^(?:hpa|horizontalpodautoscalers?)$/.test(kind) && hasOnly([], "spec")) {
    const bounds = Object.entries(mapAt(patch, "spec")).map(([key, count]) => `--${key.slice(0, 3)} ${count}`);
    const isValid = hasOnly(["spec"], "minReplicas", "maxReplicas") && bounds.every((bound) => /^\S+ \d+$/.test(bound));
    return isValid ? `autoscale ${target} ${bounds.join(" ")}` : null;
  }
  const path = ["spec", "resources", "requests", "storage"];
  const size = textAt(patch, ...path);
  const isSize = /^[\w.]+$/.test(size) && path.every((key, depth) => hasOnly(path.slice(0, depth), key));
  return /^(?:pvc|persistentvolumeclaims?)$/.test(kind) && isSize ? `expand ${target} ${size}` : null;
}

function configCommand(target: string, patch: Json): string | null {
  const keys = Object.keys(mapAt(patch, "data"));
  const pairs = keys.flatMap((key) => {
    const value = at(patch, "data", key);
    return typeof value === "string" || value === null ? [{ key, value }] : [];
  });
  if (pairs.length === 0 || pairs.length < keys.length || checkKeyValues(pairs) !== null) return null;
  const words = pairs.map(({ key, value }) => (value === null ? `${key}-` : `${key}=${escapeValue(value)}`));
  return `set config ${target} ${words.join(" ")}`;
}
