// Whether all outside systems answer: each is asked once a minute, and what was heard last is told at once.
import type { Clock } from "../../core/ports/clock.ts";
import type { Refusal } from "../../core/refusal.ts";

/** One server of a system. */
export interface Examined {
  /** For the admin. */
  readonly called: string;
  /** null when all is well with it. */
  readonly examine: () => Promise<Refusal | null>;
}

/** Their pace is theirs: most limit how often they are asked. */
const everyMs = 60_000;

/** `systems` as they are opened now: an accepted configuration may have changed them. */
export function systemsLook(systems: () => readonly Examined[], clock: Clock): () => string | null {
  let wrong: readonly string[] = [];
  let asked: { readonly at: number; isDone: boolean } | null = null;
  const ask = async (): Promise<void> => {
    const found = await Promise.all(
      systems().map(async ({ called, examine }) => {
        const isWell = await examine().then(
          (refusal) => refusal === null,
          () => false,
        );
        return isWell ? [] : [called];
      }),
    );
    wrong = found.flat();
  };
  return () => {
    if (asked === null || (asked.isDone && clock.now() - asked.at >= everyMs)) {
      const asking = { at: clock.now(), isDone: false };
      asked = asking;
      void ask().finally(() => {
        asking.isDone = true;
      });
    }
    if (wrong.length === 0) return null;
    return `No good answer from: ${wrong.join(", ")}. What needs them fails meanwhile; countersign doctor says why.`;
  };
}
