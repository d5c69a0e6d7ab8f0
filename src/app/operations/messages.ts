// The messages between the main loop and the health listener's thread.
import type { WebResponse } from "../../core/http/route.ts";

export interface ListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly beat: SharedArrayBuffer;
  /** A main loop without a heartbeat for longer counts as hung. */
  readonly hungAfterMs: number;
  /** The timeout of a request that is forwarded to the main loop. */
  readonly answerWithinMs: number;
  /** Paths that the main loop answers. */
  readonly paths: readonly string[];
}

/** A message from the listener to the main loop. */
export type FromListener =
  | { readonly kind: "listening"; readonly port: number }
  | { readonly kind: "not-listening"; readonly why: string }
  | { readonly kind: "ask"; readonly id: number; readonly path: string; readonly query: string };

/** A message from the main loop to the listener. */
export interface ToListener {
  readonly id: number;
  readonly response: WebResponse;
}

/** The listener's thread answers this path without the main loop. */
export const healthPath = "/healthz";
