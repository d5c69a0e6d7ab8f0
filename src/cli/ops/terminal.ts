// What `countersign ops` needs of its process.

export interface Terminal {
  readonly env: NodeJS.ProcessEnv;
  /** A person can answer. */
  readonly isInteractive: boolean;
  stdin(): AsyncIterable<Uint8Array>;
  out(text: string): void;
  err(text: string): void;
  /** Resolves early when the signal aborts. */
  wait(ms: number, signal: AbortSignal): Promise<void>;
  /** From the first call on, Ctrl-C and SIGTERM abort this signal, and no longer end the process at once. */
  catchInterrupt(): AbortSignal;
}
