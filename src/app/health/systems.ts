// Checks once a minute whether the outside systems answer, and reports the latest result without waiting.
import type { Clock } from "../../core/ports/clock.ts";
import type { Refusal } from "../../core/refusal.ts";

/** One server of a system. */
export interface CheckedServer {
  /** Its name in messages to the admin. */
  readonly called: string;
  /** Returns null if the server is healthy. */
  readonly examine: () => Promise<Refusal | null>;
}

/** Most systems limit how often they may be called. */
const intervalMs = 60_000;

/** `systems` is called for each round, because an accepted configuration may have changed them. */
export function systemsProbe(systems: () => readonly CheckedServer[], clock: Clock): () => string | null {
  let failing: readonly string[] = [];
  let lastProbe: { readonly at: number; isDone: boolean } | null = null;
  const checkServers = async (): Promise<void> => {
    const found = await Promise.all(
      systems().map(async ({ called, examine }) => {
        const isHealthy = await examine().then(
          (refusal) => refusal === null,
          () => false,
        );
        return isHealthy ? [] : [called];
      }),
    );
    failing = found.flat();
  };
  return () => {
    if (lastProbe === null || (lastProbe.isDone && clock.now() - lastProbe.at >= intervalMs)) {
      const probe = { at: clock.now(), isDone: false };
      lastProbe = probe;
      void checkServers().finally(() => {
        probe.isDone = true;
      });
    }
    if (failing.length === 0) return null;
    return `No good answer from: ${failing.join(", ")}. What needs them fails meanwhile; countersign doctor says why.`;
  };
}
