// Broadcasts workspace changes to listeners: the page, waiting tests and the file on disk.
import type { Message, ViewRecord } from "./records.ts";
import { afterRunningFor } from "./running-time.ts";

export type Change =
  | { readonly kind: "message"; readonly message: Message }
  | { readonly kind: "deleted"; readonly message: Message }
  | { readonly kind: "channel"; readonly channel: string }
  | { readonly kind: "home"; readonly view: ViewRecord }
  | { readonly kind: "modal"; readonly view: ViewRecord; readonly stack: number }
  | { readonly kind: "modal-closed"; readonly user: string; readonly viewId: string }
  | { readonly kind: "app"; readonly connected: boolean }
  | { readonly kind: "file" }
  | { readonly kind: "log" };

export interface Hub {
  readonly tell: (change: Change) => void;
  /** The returned function stops listening. */
  readonly listen: (hear: (change: Change) => void) => () => void;
  /**
   * Resolves with the first defined value of `read`, asked now, after each change, and ten times a second, since what it looks
   * at may lie elsewhere; rejects when the time is up.
   */
  readonly until: <T>(read: () => T | undefined, timeoutMs: number, what: string) => Promise<T>;
}

/** What came instead usually says why a wait has failed. */
function describeLast(last: Change | null): string {
  if (last?.kind === "message") return `; the last message was ${JSON.stringify(last.message.text).slice(0, 300)}`;
  if (last?.kind === "modal") return `; the last form was ${JSON.stringify(last.view.view.blocks).slice(0, 600)}`;
  return "";
}

export function makeHub(): Hub {
  const listeners = new Set<(change: Change) => void>();
  const last: Record<"message" | "modal", Change | null> = { message: null, modal: null };
  const listen: Hub["listen"] = (hear) => {
    listeners.add(hear);
    return () => listeners.delete(hear);
  };
  return {
    listen,
    tell: (change) => {
      if (change.kind === "message" || change.kind === "modal") last[change.kind] = change;
      for (const hear of [...listeners]) hear(change);
    },
    until: <T>(read: () => T | undefined, timeoutMs: number, what: string) =>
      new Promise<T>((resolve, reject) => {
        const found = read();
        if (found !== undefined) return resolve(found);
        const look = (): void => {
          const value = read();
          if (value === undefined) return;
          stop();
          resolve(value);
        };
        const deaf = listen(look);
        const beat = setInterval(look, 100);
        const cancel = afterRunningFor(timeoutMs, () => {
          stop();
          const instead = describeLast(last.message) + describeLast(last.modal);
          reject(new Error(`${what} did not come within ${timeoutMs} ms${instead}`));
        });
        const stop = (): void => {
          deaf();
          clearInterval(beat);
          cancel();
        };
      }),
  };
}
