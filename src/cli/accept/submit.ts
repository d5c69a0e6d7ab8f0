// Writes an accept file, and has it applied: by the bot that runs on this data directory, or else by this process.
// So the command needs the same permissions as writing the file by hand, and changes the store in the same way.

import { existsSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { type AuditLogContext, type OpenedAuditLog, openAuditLog } from "../../app/audit-log.ts";
import { makeWriteNotifier } from "../../app/base.ts";
import { makeClosing } from "../../app/closing.ts";
import type { RunningBot } from "../../app/server/control-client.ts";
import { writeFileAtomic } from "../../audit/write-atomic.ts";
import type { Config } from "../../core/config/config.ts";
import { acceptCommand } from "../../core/files/accept-command.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { connectDatabase } from "../../store/postgres/open.ts";
import type { NamedDatabase } from "../database.ts";
import { openLog } from "../log.ts";

export interface AcceptContext {
  readonly config: Config;
  readonly database: NamedDatabase | null;
  readonly bot: RunningBot | null;
  /** A bot holds the store, and does not answer yet. */
  readonly isStarting: boolean;
}

export type Answer =
  | { readonly kind: "done"; readonly message: string }
  | { readonly kind: "refused"; readonly message: string; readonly hint: string };

export const nothingToAcceptRefusal = (message: string): Answer => ({
  kind: "refused",
  message,
  hint: `To see what waits: ${acceptCommand("")}`,
});

export interface AcceptRequest {
  readonly file: string;
  readonly line: string;
  /** Applies the file if no bot is running. */
  readonly apply: (opened: OpenedAuditLog, base: AuditLogContext) => Promise<void>;
  readonly accepted: string;
  /** The message for when a bot is running, but has not applied the file yet. */
  readonly later: string;
}

export async function submitAcceptance(
  context: AcceptContext,
  { file, line, apply, accepted, later }: AcceptRequest,
): Promise<Answer> {
  await writeAcceptFile(file, line);
  if (context.bot !== null || context.isStarting) {
    // Accepted settings can restart the bot before it answers. Whether the file still exists shows the result.
    await context.bot?.takeAcceptances().catch(() => undefined);
    return { kind: "done", message: existsSync(file) ? later : accepted };
  }
  try {
    await withStore(context, apply);
    if (existsSync(file)) throw new Error("The store changed meanwhile. Nothing was accepted: try again.");
    return { kind: "done", message: accepted };
  } finally {
    // A command that has failed must not leave a file that is accepted later.
    await rm(file, { force: true });
  }
}

async function writeAcceptFile(file: string, line: string): Promise<void> {
  const directory = dirname(file);
  try {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await writeFileAtomic(directory, { name: basename(file), text: `${line}\n`, mode: 0o644 });
  } catch (error) {
    const why = `Accepting needs write access to ${directory}: run this command as the bot's user.`;
    throw new Error(`${why} ${errorMessage(error)}`, { cause: error });
  }
}

/** Opens the store as a starting bot does. */
async function withStore<T>(
  { config, database: databaseConfig }: AcceptContext,
  work: (opened: OpenedAuditLog, base: AuditLogContext) => Promise<T>,
): Promise<T> {
  const log = openLog("silent");
  const closing = makeClosing(log);
  try {
    const database = databaseConfig === null ? null : await connectDatabase({ ...databaseConfig, log });
    if (database !== null) closing.add(() => database.close());
    const base = {
      config,
      log,
      closing,
      database,
      clock: database?.clock ?? systemClock,
      notifier: makeWriteNotifier(),
    };
    return await work(await openAuditLog(base), base);
  } finally {
    await closing.close();
  }
}
