// Describes how the bot hosts one plugin, and calls the plugin's functions with their context.
import type { Prices } from "../../../core/config/prices.ts";
import type { Setting } from "../../../core/config/settings.ts";
import type { Person } from "../../../core/person.ts";
import type { Manifests } from "../../../core/ports/manifests.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { Params } from "../../../core/verbs/params.ts";
import type { Change, Plugin, ServerContext, Settings } from "../../../plugin/index.ts";
import type { JsonApi } from "../../https/json.ts";
import { callPlugin, type PluginCall } from "./call.ts";
import { httpReader } from "./http.ts";
import type { Connection } from "./http-request.ts";

export interface PluginServer<S = unknown> {
  readonly api: JsonApi;
  readonly settings: S;
}

export interface Host<S = unknown> {
  readonly plugin: Plugin;
  readonly systemName: string;
  readonly settings: Setting<S>;
  /** The paths to which `http.query` may POST. Default: none. */
  readonly readOnlyPosts?: readonly string[];
  /** Both take a key of `plugin.verbs`. */
  verbName(key: string): string;
  effectName(key: string): string;
  /** Only for a built-in system: what its changes have beyond the public interface, by their keys. */
  readonly builtIn?: Readonly<Record<string, BuiltInChange>>;
  /** Only for a built-in system: the `settings` of `run` and `plan`. */
  commandSettings?(server: PluginServer<S>, command: BuiltInCommand): unknown;
}

interface BuiltInChange {
  readonly stops?: true;
  readonly turn?: string;
  readonly alsoDecidedAs?: readonly string[];
  readonly isPriced?: true;
  readonly params?: Params;
}

export interface BuiltInCommand {
  readonly person: Person;
  /** A read has neither. */
  readonly manifests?: Manifests;
  readonly prices?: Prices | null;
}

export const changesOf = ({ plugin }: Host): ReadonlyMap<string, Change> =>
  new Map(Object.entries(plugin.verbs).flatMap(([key, verb]) => ("plan" in verb ? [[key, verb as Change]] : [])));

/** One call of a server may take 8 s. `check` must end within the executor's lease. */
export const timeoutsMs = { command: 25_000, verify: 25_000, check: 9_000, health: 9_000 } as const;

export interface Hosted {
  readonly host: Host;
  readonly server: PluginServer;
}

export function connect({ host, server }: Hosted, signal: AbortSignal): Connection {
  const { plugin, readOnlyPosts = [], builtIn } = host;
  return { api: server.api, signal, plugin, readOnlyPosts, isBuiltIn: builtIn !== undefined };
}

export function callOnServer<T>(
  { host, server }: Hosted,
  call: Omit<PluginCall, "plugin"> & { readonly timeoutMs: number },
  work: (context: ServerContext) => Promise<T>,
): Promise<T | Refusal> {
  const { api } = server;
  const settings = { ...(server.settings as Settings) };
  return callPlugin({ ...call, plugin: host.plugin.name }, (signal) =>
    work({ http: httpReader(connect({ host, server }, signal)), server: { title: api.system }, settings, signal }),
  );
}
