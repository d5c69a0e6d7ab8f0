// Translates kubectl's lines for variables, resources, ConfigMaps, autoscalers and volumes.

import { at, type Json, mapAt, textAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { checkKeyValues } from "../../../core/verbs/key-values.ts";
import { escapeValue } from "../../../core/verbs/value-quoting.ts";
import { editFlagHints } from "../kubectl-habits.ts";
import { flagValue, ignored, type Line, type Translation } from "./line.ts";

type SingleTarget = (verb: string) => (line: Line) => string | null;

const isPair = (word: string): boolean => /=|-$/.test(word);

const hasFlag = ({ flags }: Line, name: string): boolean =>
  flags.some(
    ([typed, value]) => (typed === "l" ? "selector" : typed) === name && (name !== "overwrite" || value === "false"),
  );

export function editTranslations(singleTarget: SingleTarget): readonly Translation[] {
  const flags = { c: "--container {}", containers: "--container {}", ...ignored("overwrite field-manager") };
  return [
    ...[...editFlagHints].flatMap(([verb, hints]) =>
      [...hints].map(([name, instead]) => ({
        typed: verb,
        command: (line: Line) => (hasFlag(line, name) ? `help ${verb}` : null),
        instead,
      })),
    ),
    {
      typed: "set env",
      command: (line) => {
        const named = singleTarget("set env")({ ...line, words: line.words.filter((word) => !isPair(word)) });
        // A word after a pair may be the rest of its value.
        const isCut = line.words.some((word, index) => !isPair(word) && isPair(line.words[index - 1] ?? ""));
        return named === null || isCut ? null : [named, ...line.words.filter(isPair)].join(" ");
      },
      flags: { ...flags, e: "{}", env: "{}" },
    },
    { typed: "set resources", command: singleTarget("set resources"), flags },
    { typed: "autoscale", command: singleTarget("autoscale") },
    { typed: "edit", command: (line) => formCommand(singleTarget("")(line)?.trim() ?? "") },
    {
      typed: "patch",
      command: (line) => patchCommand(singleTarget("")(line)?.trim() ?? "", flagValue(line, "p", "patch") ?? ""),
      flags: ignored("p patch type"),
    },
  ];
}

/** Without values, these verbs open a form that shows the present ones. */
function formCommand(target: string): string | null {
  if (/^(?:cm|configmaps?)\/./i.test(target)) return `set config ${target}`;
  if (/^(?:hpa|horizontalpodautoscalers?)\/./i.test(target)) return `autoscale ${target}`;
  return /^(?:pvc|persistentvolumeclaims?)\/./i.test(target) ? `expand ${target}` : null;
}

/** Returns null unless one verb does all that the merge patch does. */
function patchCommand(target: string, text: string): string | null {
  const patch = tryJson(text) ?? null;
  const [kind = "", name] = target.toLowerCase().split("/");
  const hasOnly = (path: readonly string[], ...keys: readonly string[]): boolean => {
    const found = Object.keys(mapAt(patch, ...path));
    return found.length > 0 && found.every((key) => keys.includes(key));
  };
  if (name === undefined) return null;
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
