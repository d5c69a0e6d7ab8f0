// Public types: what the bot gives to a plugin's functions.
import type { HttpClient, HttpReader } from "./http.ts";
import type { Args, Params, Settings } from "./params.ts";
import type { JsonObject, Status } from "./results.ts";

export interface ServerContext<S = Settings> {
  readonly http: HttpReader;
  /** For people: "RabbitMQ production". */
  readonly server: { readonly title: string };
  readonly settings: S;
  /** Aborted when the time is up, or your function has returned. */
  readonly signal: AbortSignal;
}

export interface CommandContext<P extends Params = Params, S = Settings> extends ServerContext<S> {
  readonly args: Args<P>;
  /** `id` is the Slack user id. `name` is for display only. */
  readonly requester: { readonly id: string; readonly name: string };
  /** In ms since 1970. It is the only time that may enter a plan. */
  readonly requestedAt: number;
  /** The plan previews a later step of a runbook, so today's state is no reason to refuse. */
  readonly isPreview: boolean;
}

/** The approved change, as the bot stored it. */
export interface ChangeContext<Input = JsonObject, S = Settings> extends ServerContext<S> {
  readonly target: string;
  readonly input: Input;
  readonly before: JsonObject | null;
  readonly payload: JsonObject | null;
  /** The same for the life of the request. Write it into what you create, so that `check` finds it. */
  readonly idempotencyKey: string;
}

export interface ApplyContext<Input = JsonObject, S = Settings> extends ChangeContext<Input, S> {
  readonly http: HttpClient;
}

export interface VerifyContext<Input = JsonObject, S = Settings, Learned = JsonObject> extends ChangeContext<Input, S> {
  /** What `apply` returned as `learned`. null if it returned none, or if a lost answer or a crash kept it from the store. */
  readonly learned: Learned | null;
  /** The latest `cursor` that `verify` returned. It is lost when the bot restarts. */
  readonly cursor: Status["cursor"];
}
