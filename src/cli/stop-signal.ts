// Waits for SIGINT or SIGTERM, and treats signals that arrive together as one.

/** npm, a shell or a supervisor may turn one Ctrl-C into several signals. Within this time they count as one. */
const sameForMs = 5_000;

/** A further signal after that ends the process at once, so that a stop that hangs can be cut short. */
export function waitForStopSignal(): Promise<"SIGINT" | "SIGTERM"> {
  const { promise, resolve } = Promise.withResolvers<"SIGINT" | "SIGTERM">();
  process.on("SIGINT", resolve).on("SIGTERM", resolve);
  void promise.then(() => {
    setTimeout(() => process.off("SIGINT", resolve).off("SIGTERM", resolve), sameForMs).unref();
  });
  return promise;
}
