// Translates kubectl's lines that read a folder. Nobody can attach one, so the answer says how to make a file of it.

import { flagValue, harmless, implied, type Line, type Translation } from "./line.ts";

const isKustomization = (line: Line): boolean => flagValue(line, "k", "kustomize") !== undefined;

/** A name without an ending may be a file too. What the answer says is true of both. */
function isFolder(line: Line): boolean {
  const paths = line.flags.flatMap(([name, value]) => (name === "f" || name === "filename" ? (value ?? []) : []));
  return paths.some((path) => path !== "-" && !path.includes("://") && !/[^./]\.\w+$|^\/dev\//.test(path));
}

const flags = { ...harmless("f filename k kustomize R recursive"), ...implied("server-side") };
const render = "The bot can't read your folders. Run “kubectl kustomize FOLDER”";
const intoForm = "attach the result to your message, or paste it into the form.";

export const folderTranslations: readonly Translation[] = [
  {
    typed: "apply|diff",
    command: (line) => (isKustomization(line) ? line.verb : null),
    flags,
    note: `${render}, and ${intoForm}`,
  },
  {
    typed: "apply|diff",
    command: (line) => (isFolder(line) ? line.verb : null),
    flags,
    note: `The bot can't read your folders. Join the files with “---” between them, and ${intoForm}`,
  },
  {
    typed: "create|replace",
    command: (line) => (isKustomization(line) ? "help apply" : null),
    instead: `${render}, and send the result with \`/ops apply\`.`,
  },
  {
    typed: "delete|get|describe",
    command: (line) => (isKustomization(line) ? `help ${line.verb}` : null),
    instead: `${render} to see its objects, and name them in your line.`,
  },
  {
    typed: "kustomize",
    command: "help apply",
    instead:
      "The bot can't read your folders. Run that on your machine, and send the result with `/ops apply` or `/ops diff`.",
    isFinal: true,
  },
];
