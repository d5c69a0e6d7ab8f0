// Tells the lines whose files `countersign ops` reads. The bot itself can read none.

import { helm } from "./helm.ts";
import { kubectl } from "./kubectl.ts";
import { flagValue, readLine, type Tool } from "./line.ts";

/** Without `flags`, every such line counts. */
const withFiles: readonly { readonly tool: Tool; readonly typed: string; readonly flags?: readonly string[] }[] = [
  { tool: kubectl, typed: "apply|diff|create|delete", flags: ["f", "filename", "k", "kustomize"] },
  { tool: kubectl, typed: "patch", flags: ["patch-file"] },
  { tool: kubectl, typed: "create configmap|cm", flags: ["from-file", "from-env-file"] },
  { tool: kubectl, typed: "create secret" },
  { tool: helm, typed: "upgrade|install", flags: ["f", "values"] },
];

/** `words` follow the tool's name. */
export function needsLocalFiles(words: readonly string[], tool: Tool): boolean {
  return withFiles.some(({ typed, flags, ...row }) => {
    const line = row.tool.names.includes(tool.names[0] ?? "") ? readLine(words, tool, { typed, command: "" }) : null;
    return line !== null && (flags === undefined || flagValue(line, ...flags) !== undefined);
  });
}
