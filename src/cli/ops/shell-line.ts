// Completes a line that asks for a shell in a pod.

import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { UsageError } from "../args.ts";
import { readContext } from "./kubeconfig.ts";
import { splitAtDashes } from "./options.ts";
import type { Session } from "./session.ts";
import { flagsNamed, splitLine } from "./tool-line.ts";

/** Returns its words, with the namespace that kubectl would have used. Throws `UsageError`. */
export async function prepareShell({ options, terminal, screen }: Session): Promise<string[] | Refusal> {
  if (options.isJson || !options.waits) throw new UsageError("A shell takes neither --json nor --no-wait.");
  if (options.reason !== null) screen.note("The reason is left out: a shell has that of its grant.");

  const line = splitLine(options.words);
  const context = await readContext(line, terminal.env);
  if (isRefusal(context)) return context;

  if (context !== null && flagsNamed(line, "context", "cluster").length === 0)
    screen.note(
      `Your current context, “${context.name}”, does not choose a shell's cluster. To name it, add --context.`,
    );
  const namespace = flagsNamed(line, "n", "namespace").length === 0 ? context?.namespace : null;
  if (!namespace) return [...options.words];

  screen.note(`From your kubeconfig: --namespace ${namespace}`);
  const [own, tail] = splitAtDashes(options.words);
  return [...own, "-n", namespace, ...tail];
}
