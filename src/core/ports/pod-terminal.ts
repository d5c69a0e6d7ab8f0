// What an interactive stream into a pod needs, and how it starts and ends.

import type { Locator } from "../kube/kube.ts";
import type { ExecCall, ExecEnd, NotOpened } from "./pod-exec.ts";

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

export interface TerminalCall extends Pick<ExecCall, "deadlineMs" | "checkBeforeSend"> {
  readonly pod: Locator;
  readonly container: string;
  readonly command: readonly string[];
  /** Sent as the extra `countersign.dev/request`, where the webhook and the cluster's audit log find it. */
  readonly shellId: string;
  readonly size: TerminalSize;
  /** The bytes are valid only during the call. Copy what you keep. */
  readonly onOutput: (bytes: Uint8Array) => void;
}

export type TerminalStart = PodTerminal | NotOpened;

/** A process with a terminal and with standard input. It begins paused: no output comes before `resume`. */
export interface PodTerminal {
  readonly kind: "started";
  /** Never rejects. No output comes after it. */
  readonly ended: Promise<ExecEnd>;
  /** Returns false if the cluster takes input more slowly than it comes. Send more after `drained`. */
  write(bytes: Uint8Array): boolean;
  /** Also resolves when the stream ends. */
  drained(): Promise<void>;
  resize(size: TerminalSize): void;
  /** Stops reading from the cluster. What was read already may still arrive. */
  pause(): void;
  resume(): void;
  /** Ends the stream as `lost`, unless it has ended. The process may go on. */
  close(why: string): void;
}
