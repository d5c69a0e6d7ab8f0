// Runs a line that asks for a shell in a pod. The bot applies the current context to it, as to any other line.

import { isRefusal } from "../../core/refusal.ts";
import type { Credentials } from "../agent/credentials.ts";
import { UsageError } from "../args.ts";
import { shellExitCodes } from "../shell/exit-codes.ts";
import { openShell } from "../shell/index.ts";
import { readContext } from "./kubeconfig.ts";
import { refusedOutcome, type Session } from "./session.ts";
import { splitLine } from "./tool-line.ts";

/** Returns the exit code. Throws `UsageError`. */
export async function runShellLine({ options, terminal, screen }: Session, credentials: Credentials): Promise<number> {
  if (options.isJson || !options.waits) throw new UsageError("A shell takes neither --json nor --no-wait.");
  if (options.reason !== null) screen.note("The reason is left out: a shell has that of its grant.");

  const { words } = options;
  const context = await readContext(splitLine(words), terminal.env);
  if (!isRefusal(context)) return openShell({ words, context, credentials, env: terminal.env });

  screen.finish(refusedOutcome(context));
  return shellExitCodes.notOpened;
}
