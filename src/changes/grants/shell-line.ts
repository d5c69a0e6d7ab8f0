// Spells the line with which the holder of a recorded role opens a shell.

import type { Grant } from "../../core/records/access.ts";
import { formatShellWords } from "../../core/verbs/shell-words.ts";

interface ShellWords {
  /** The pod or its workload, and flags other than `-it`. */
  readonly target: readonly string[];
  readonly command: readonly string[];
}

export function formatShellLine({ recordedIn }: Grant, { target, command }: ShellWords): string {
  const place = ["-n", recordedIn?.namespace ?? "NAMESPACE", "--cluster", recordedIn?.cluster ?? "CLUSTER"];
  return `countersign ops kubectl exec -it ${formatShellWords([...target, ...place])} -- ${formatShellWords(command)}`;
}

export const anyShellLine = (grant: Grant): string => formatShellLine(grant, { target: ["POD"], command: ["sh"] });
