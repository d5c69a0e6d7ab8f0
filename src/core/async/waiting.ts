// Tracks which sources a command is waiting for, so that the surface can show that before the answer.
import { AsyncLocalStorage } from "node:async_hooks";

/** Called when a wait begins. The function that it returns is called when the wait ends. */
export type OnWait = (source: string) => () => void;

const listener = new AsyncLocalStorage<OnWait>();

export const watchWaits = <T>(onWait: OnWait, work: () => T): T => listener.run(onWait, work);

/** `source` is the name that people see. Without a listener this only returns the answer. */
export function trackWait<T>(source: string, answer: Promise<T>): Promise<T> {
  return answer.finally(listener.getStore()?.(source));
}
