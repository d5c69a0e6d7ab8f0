// Runs a plugin's code. Whatever it throws, and however long it waits, the caller gets a value or a refusal.
import { AsyncLocalStorage } from "node:async_hooks";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { deadlineSignal } from "../../https/deadline.ts";

export interface PluginCall {
  readonly plugin: string;
  /** Completes "failed in …". */
  readonly what: string;
  /** Hides known secrets in an error. It runs before the text is cut, since it would miss a part of one. */
  readonly hide?: (text: string) => string;
}

/** Carries one of the bot's own refusals through a plugin's code. */
export class RefusalError extends Error {
  readonly #refusal: Refusal;

  constructor(refusal: Refusal) {
    super(refusal.message);
    this.#refusal = refusal;
  }

  static refusalIn(error: unknown): Refusal | null {
    return typeof error === "object" && error !== null && #refusal in error ? error.#refusal : null;
  }
}

export function orThrow<T>(value: T | Refusal): T {
  if (isRefusal(value)) throw new RefusalError(value);
  return value;
}

/** Timers and promises inherit it from the call that made them. */
const running = new AsyncLocalStorage<PluginCall | undefined>();

/** For the bot's own code that a plugin calls, so that no fault of the bot is blamed on the plugin. */
export const outsidePlugin = <T>(work: () => T): T => running.run(undefined, work);

/** In a listener for uncaught errors: describes the error if a plugin's timer or promise threw it, or else null. */
export function describeStrayError(error: unknown): string | null {
  const call = running.getStore();
  return call === undefined ? null : pluginFailed(call, errorText(error, call.hide)).message;
}

export function callPluginSync<T>(call: PluginCall, work: () => T): T | Refusal {
  try {
    return running.run(call, work);
  } catch (error) {
    return toRefusal(call, error);
  }
}

/** `signal` is aborted when the call is over. Nothing can stop code that never yields. */
export async function callPlugin<T>(
  call: PluginCall & { readonly timeoutMs: number },
  work: (signal: AbortSignal) => T | Promise<T>,
): Promise<T | Refusal> {
  const deadline = deadlineSignal(call.timeoutMs);
  const late = Promise.withResolvers<Refusal>();
  const timedOut = (): Refusal => pluginFailed(call, `it did not answer within ${call.timeoutMs / 1_000} s`);
  if (deadline.aborted) return timedOut();
  const onDeadline = (): void => late.resolve(timedOut());
  deadline.addEventListener("abort", onDeadline);
  // The deadline's own timer would let a command such as `doctor` exit without a word.
  const keepAlive = setInterval(() => undefined, call.timeoutMs);
  const over = new AbortController();
  try {
    return await Promise.race([running.run(call, async () => work(over.signal)), late.promise]);
  } catch (error) {
    return toRefusal(call, error);
  } finally {
    clearInterval(keepAlive);
    deadline.removeEventListener("abort", onDeadline);
    running.run(call, () => over.abort());
  }
}

const toRefusal = (call: PluginCall, error: unknown): Refusal =>
  RefusalError.refusalIn(error) ?? pluginFailed(call, errorText(error, call.hide));

function pluginFailed({ plugin, what }: PluginCall, why: string): Refusal {
  const message = `The plugin ${plugin} failed in ${what}: ${why.replace(/\.$/, "")}.`;
  return refuse("plugin-failed", message, "Tell whoever maintains the plugin.");
}

/** Anything can be thrown, also a value that throws when it is read. */
export function errorText(error: unknown, hide = (text: string) => text): string {
  try {
    return oneLine(hide(String((error as Error | null)?.message ?? error)), 400) || "an error without a message";
  } catch {
    return "an error that can't be read";
  }
}
