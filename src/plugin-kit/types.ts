// The public types of `countersign/plugin/testing`. They import nothing of the bot, so the package ships none of its types.
import type { Json, Plugin, Settings } from "../plugin/index.ts";

export interface FakeCall {
  readonly method: string;
  /** As it was sent, without the query: `/queues/a%2Fb`. */
  readonly path: string;
  /** Decoded: `["queues", "a/b"]`. */
  readonly segments: readonly string[];
  readonly query: { readonly [name: string]: string | undefined };
  readonly headers: { readonly [name: string]: string | readonly string[] | undefined };
  readonly body: Json;
}

export interface FakeAnswer {
  readonly status: number;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** Sent as plain text, in place of `body`. */
  readonly text?: string;
  readonly headers?: { readonly [name: string]: string };
}

/** Stands in for the plugin's server. */
export type Fake = (call: FakeCall) => FakeAnswer | Promise<FakeAnswer>;

export interface CommandOptions {
  readonly settings?: Settings;
}

export interface RunOptions extends CommandOptions {
  readonly fake: Fake;
}

export interface CheckOptions extends CommandOptions {
  /** Returns a new server, on which the change is not yet made. */
  readonly createFake: () => Fake | Promise<Fake>;
  /** The server can't tell afterwards whether the change was made, so a lost answer must end as unknown. */
  readonly leavesNoTrace?: boolean;
}

export interface CommandResult {
  /** `refused` means that there was no answer or no plan. The last three end an approved change. */
  readonly outcome: "answered" | "refused" | "done" | "failed" | "unknown";
  readonly text: string;
  readonly calls: readonly FakeCall[];
}

/** Runs a command, written as after `/ops`. A change counts as approved. */
export declare function runCommand<S>(plugin: Plugin<S>, command: string, options: RunOptions): Promise<CommandResult>;

/** Runs a change while each of its writes fails in each way. Rejects if it repeats one, or reports what is not true. */
export declare function checkChange<S>(plugin: Plugin<S>, command: string, options: CheckOptions): Promise<void>;
