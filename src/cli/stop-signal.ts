// Waits for SIGINT or SIGTERM, and treats signals that arrive together as one.

/** npm, a shell or a supervisor may turn one Ctrl-C into several signals. Within this time they count as one. */
const sameSignalMs = 5_000;

/** A signal after `sameSignalMs` ends the process at once, so that a hanging stop can be cut short. */
export function waitForStopSignal(): Promise<"SIGINT" | "SIGTERM"> {
  const { promise, resolve } = Promise.withResolvers<"SIGINT" | "SIGTERM">();
  process.on("SIGINT", resolve).on("SIGTERM", resolve);
  void promise.then(() => {
    setTimeout(() => process.off("SIGINT", resolve).off("SIGTERM", resolve), sameSignalMs).unref();
  });
  return promise;
}
