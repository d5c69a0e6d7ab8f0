// Parses what follows `doctor --workloads`.

import type { Scope } from "../../features/git/check/find-workloads.ts";
import { UsageError } from "../args.ts";

export interface WorkloadOptions {
  readonly scope: Scope;
  /** The configured account that reads what the bot may not. */
  readonly account: string | null;
}

export const everywhere: Scope = { cluster: null, namespace: null, name: null };

interface Flags {
  readonly workloads?: boolean | undefined;
  readonly account?: string | undefined;
}

/** Returns null without `--workloads`. */
export function parseWorkloadOptions({ workloads, account }: Flags, words: readonly string[]): WorkloadOptions | null {
  const [first, second] = words;
  if (workloads !== true) {
    const unexpected = first ?? (account === undefined ? null : "--account");
    if (unexpected !== null) throw new UsageError(`“${unexpected}” has a meaning only with --workloads.`);
    return null;
  }
  if (second !== undefined) throw new UsageError(`--workloads takes one place, and “${second}” is a second one.`);
  return { scope: first === undefined ? everywhere : parseScope(first), account: account ?? null };
}

/** It also takes a name as `doctor` prints it, with the kind in the middle. */
function parseScope(text: string): Scope {
  const parts = /^(?:([\w.-]+):)?(?:([a-z0-9-]+)(?:(?:\/[a-z.]+)?\/([a-z0-9.-]+))?)?$/.exec(text.toLowerCase());
  if (parts === null || text === "")
    throw new UsageError(`“${text}” is no place. Write NAMESPACE, NAMESPACE/NAME, CLUSTER: or CLUSTER:NAMESPACE/NAME.`);
  const [, cluster = null, namespace = null, name = null] = parts;
  return { cluster, namespace, name };
}
