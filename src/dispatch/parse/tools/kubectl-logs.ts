// Translates kubectl's logs.

import { isBuiltInKind } from "../kind-names.ts";
import { target } from "./kubectl-target.ts";
import { flagValue, type Line, type Translation } from "./line.ts";

/** A label such as `app=checkout` nearly always has the workload's name. */
function logs(line: Line): string | null {
  // In “logs cart in shop”, the second word is no container.
  if (line.words.length > 2) return null;
  const [pod, container] = isBuiltInKind(line.words[0] ?? "") ? [target(line)] : line.words;
  const byLabel = /^(?:app|app\.kubernetes\.io\/name)=([\w.-]+)$/.exec(flagValue(line, "l", "selector") ?? "")?.[1];
  return `logs ${pod ?? byLabel ?? ""}${container === undefined ? "" : ` --container ${container}`}`;
}

export const logTranslations: readonly Translation[] = [
  {
    typed: "logs|log",
    command: logs,
    valueFlags: "limit-bytes max-log-requests pod-running-timeout",
    switches: "f",
    flags: { p: "--previous" },
  },
];
