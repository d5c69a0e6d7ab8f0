// Chooses where the credentials of a kubeconfig's user come from: an approved exec plugin, or a cloud's library.
import type { ExecConfig } from "../../../core/config/config.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import { errorMessage } from "../../../core/text/error-message.ts";
import { createRenewingCache } from "../../cloud/index.ts";
import type { Kubeconfig } from "../kubeconfig.ts";
import { buildProgram, describeDifference, PluginNotApproved } from "./approved-plugin.ts";
import { findBuiltInSignIn } from "./cloud-plugins.ts";
import { type Credential, execInfo, readCredential } from "./exec-credential.ts";
import { checkRunnable, findPlugin, type NamedPlugin } from "./named-plugin.ts";
import { NotBuiltIn } from "./plugin-options.ts";
import { type Program, pluginError, runPlugin } from "./run-plugin.ts";

export interface SignIn {
  /** Completes "The bot signs in by …". */
  readonly by: string;
  /** Rejects with a `CredentialError`. `reject` reports a 401, and returns whether another credential may follow. */
  get(): Promise<Credential & { reject(): boolean }>;
}

export interface SignInOptions {
  /** The cluster's CA in PEM. */
  readonly authority: string | null;
  readonly clock: Clock;
  readonly closed: AbortSignal;
}

/** Returns null if the kubeconfig holds the credentials itself. Throws if they are unusable. It runs and calls nothing. */
export function chooseSignIn(
  config: Kubeconfig,
  options: SignInOptions & { readonly approved: ExecConfig | undefined },
): SignIn | null {
  const context = config.getCurrentContext();
  const where = `context ${context} of ${config.title}`;
  try {
    const plugin = findPlugin(config, config.getContextObject(context)?.user ?? "");
    const { approved } = options;
    if (plugin === null && approved === undefined) return null;
    if (plugin === null)
      throw new Error("it uses no exec plugin, but one is configured. Remove the cluster's exec key");
    if (approved === undefined) return cloudSignIn(plugin, where, options.clock);
    const difference = describeDifference(plugin, approved);
    if (difference !== null)
      throw new PluginNotApproved(`the exec plugin of ${where} is not the approved one: ${difference}`, plugin);
    const why = checkRunnable(plugin);
    if (why !== null) throw new Error(why);
    return pluginSignIn(plugin, config, { ...options, program: buildProgram(plugin, approved) });
  } catch (error) {
    throw error instanceof PluginNotApproved ? error : new Error(`${where} can't be used: ${errorMessage(error)}`);
  }
}

/** What a plugin inherits from a person's shell. */
export type ShellLogin = Required<Pick<Program, "env" | "hasTerminal">>;

/** Like `chooseSignIn`, but the plugin needs no approval. The kubeconfig's variables override the shell's. */
export function signInAsKubectl(config: Kubeconfig, login: ShellLogin, options: SignInOptions): SignIn | null {
  const plugin = findPlugin(config, config.getContextObject(config.getCurrentContext())?.user ?? "");
  if (plugin === null) return null;
  const { name, command, args, env, needsTerminal } = plugin;
  if (command === null) throw new Error(`its exec plugin ${name} is not installed`);
  if (needsTerminal && !login.hasTerminal)
    throw new Error("its exec plugin has interactiveMode: Always, so it needs a terminal");
  const program = { command, args, env: { ...login.env, ...env }, hasTerminal: login.hasTerminal };
  return pluginSignIn(plugin, config, { ...options, program });
}

function cloudSignIn(plugin: NamedPlugin, where: string, clock: Clock): SignIn {
  const needs = `${where} needs the exec plugin ${plugin.name}`;
  try {
    const builtIn = findBuiltInSignIn(plugin);
    if (builtIn === null) throw new PluginNotApproved(`${needs}, which is not approved`, plugin);
    const tokens = builtIn.open(clock);
    return {
      by: `the built-in sign-in for ${builtIn.cloud.toUpperCase()}`,
      async get() {
        const token = await tokens.get();
        return { token, client: null, reject: () => tokens.reject(token) };
      },
    };
  } catch (error) {
    if (!(error instanceof NotBuiltIn)) throw error;
    throw new PluginNotApproved(`${needs}, because the built-in sign-in does not support ${error.message}`, plugin);
  }
}

function pluginSignIn(
  plugin: NamedPlugin,
  config: Kubeconfig,
  { program: baseProgram, authority, clock, closed }: SignInOptions & { readonly program: Program },
): SignIn {
  const { command, env, hasTerminal = false } = baseProgram;
  const cluster = config.entry("cluster", config.getCurrentCluster()?.name ?? "")?.written ?? {};
  const info = execInfo(plugin, cluster, { authority, interactive: hasTerminal && plugin.mayAsk });
  const program = { ...baseProgram, env: { ...env, KUBERNETES_EXEC_INFO: info } };
  const credentials = createRenewingCache(async () => {
    const read = readCredential(await runPlugin(program, clock, closed), plugin.apiVersion);
    if (typeof read === "string") throw pluginError(command, read);
    return read;
  }, clock);
  return {
    by: `the exec plugin ${command}`,
    async get() {
      const credential = await credentials.get();
      return { ...credential, reject: () => credentials.reject(credential) };
    },
  };
}
