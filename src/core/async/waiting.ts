// Which sources a command waits for, so that the surface can say so before there is an answer.
import { AsyncLocalStorage } from "node:async_hooks";

/** Told when a wait begins; what it returns is called when the wait ends. */
export type OnWait = (source: string) => () => void;

const listener = new AsyncLocalStorage<OnWait>();

export const watchWaits = <T>(onWait: OnWait, work: () => T): T => listener.run(onWait, work);

/** `source` is its name for people. Where nobody watches, this is only the answer. */
export function waitingFor<T>(source: string, answer: Promise<T>): Promise<T> {
  return answer.finally(listener.getStore()?.(source));
}
