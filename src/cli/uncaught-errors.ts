// Logs uncaught errors and signals that the process must exit: its state is unknown, so a supervisor restarts it.
import type { Log } from "../core/ports/log.ts";

/**
 * The exit status after an uncaught error (EX_SOFTWARE of sysexits). A stop or a closed Slack connection has another.
 */
export const faultExitCode = 70;

interface FaultSource {
  on(event: "unhandledRejection" | "uncaughtException", heard: (reason: unknown) => void): unknown;
}

/**
 * Resolves at the first uncaught error, and logs each with its own id. After this call such errors do not end the
 * process: the caller must.
 */
export function waitForUncaughtError(source: FaultSource, log: Log, newId: () => string): Promise<"fault"> {
  return new Promise((resolve) => {
    for (const event of ["unhandledRejection", "uncaughtException"] as const)
      source.on(event, (reason) => {
        log.error("uncaught error: the process exits", {
          fault: newId(),
          event,
          error: reason instanceof Error ? reason : new Error(String(reason)),
        });
        resolve("fault");
      });
  });
}
