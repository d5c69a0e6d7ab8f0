// What a command in a pod needs, and how it can start and end.

import type { Locator } from "../kube/kube.ts";
import type { StreamName } from "../records/output.ts";
import type { Refusal } from "../refusal.ts";

export interface ExecCall {
  readonly pod: Locator;
  readonly container: string;
  readonly command: readonly string[];
  /** The command's standard input stays open until `sendInput`. Otherwise it has none. */
  readonly hasInput: boolean;
  readonly requestId: string;
  /** Covers only the opening of the stream. */
  readonly deadlineMs: number;
  /** Checked again right before the call goes out, if it had to wait. */
  readonly checkBeforeSend: () => Promise<Refusal | null>;
  /** The bytes are freed when the call returns. Copy what you keep. */
  readonly onOutput: (bytes: Uint8Array, stream: StreamName) => void;
}

export type ExecStart = ExecStream | NotOpened;

export type NotOpened =
  /** The command surely did not run. */
  { readonly kind: "refused"; readonly refusal: Refusal } | { readonly kind: "unknown"; readonly says: string };

export interface ExecStream {
  readonly kind: "started";
  /** Never rejects. No output comes after it. */
  readonly ended: Promise<ExecEnd>;
  /** Sends the whole standard input, and closes it. */
  sendInput(text: string): void;
  /** Ends the stream as `lost`, unless it has ended. The process may go on. */
  close(why: string): void;
}

export type ExecEnd =
  | { readonly kind: "exited"; readonly exitCode: number }
  /** The container runtime could not start the program. */
  | { readonly kind: "not-started"; readonly why: string; readonly isMissing: boolean }
  /** No result came. The process may have ended in any way, or still run. */
  | { readonly kind: "lost"; readonly why: string };
