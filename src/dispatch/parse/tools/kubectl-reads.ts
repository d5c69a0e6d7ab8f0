// Translates kubectl's get, describe, events and top.

import { isBuiltInKind } from "../kind-names.ts";
import { target } from "./kubectl-target.ts";
import { flagValue, type Line, type Translation } from "./line.ts";

const lists: Readonly<Record<string, string>> = { all: "status", events: "events", event: "events", ev: "events" };

function get(line: Line): string {
  const [kind = "", name] = line.words;
  const isWhole = /^(?:yaml|json|jsonpath|go-template)/.test(flagValue(line, "o", "output") ?? "");
  if (isWhole && (name !== undefined || kind.includes("/")))
    return `describe ${name === undefined ? kind : `${kind}/${name}`} --yaml`;
  const wide = flagValue(line, "o", "output") === "wide" ? " --wide" : "";
  const warnings = /type=Warning/i.test(flagValue(line, "field-selector") ?? "") ? " --warnings" : "";
  const other = lists[kind.toLowerCase()];
  return other === undefined ? `get ${kind.split(",")[0]} ${name ?? ""}${wide}` : `${other}${warnings}`;
}

function describe(line: Line): string {
  const isKindAlone = !target(line).includes("/") && isBuiltInKind(target(line));
  return isKindAlone ? `get ${target(line)}` : `describe ${line.words.slice(0, 2).join("/")}`;
}

export const readTranslations: readonly Translation[] = [
  { typed: "get", command: get },
  { typed: "describe", command: describe },
  {
    typed: "events",
    command: (line) => `events ${flagValue(line, "for") ?? line.words.join(" ")}`,
    flags: { types: (value) => (/^warning$/i.test(value) ? "--warnings" : null) },
  },
  { typed: "top no|node|nodes", command: "top nodes" },
  { typed: "top po|pod|pods", command: "top pods" },
];
