// Lists a kubeconfig's contexts and how each signs in. It runs no program and makes no network call.
import { errorMessage } from "../../core/text/error-message.ts";
import { type Cloud, findBuiltInSignIn } from "./credentials/cloud-plugins.ts";
import { checkRunnable, findPlugin, type NamedPlugin } from "./credentials/named-plugin.ts";
import { NotBuiltIn } from "./credentials/plugin-options.ts";
import { type Kubeconfig, loadKubeconfig } from "./kubeconfig.ts";

/** `command` is absolute, or null if it is not installed. Arguments and the values of `env` may be secrets. */
export type ContextPlugin = Pick<NamedPlugin, "command" | "args" | "env">;

type ContextSignIn =
  | { readonly kind: "static" }
  /** A cloud needs no `exec` key. `plugin` is for writing one if only the program has a login, as after `az login`. */
  | { readonly kind: "cloud"; readonly cloud: Cloud; readonly plugin: ContextPlugin }
  | ({ readonly kind: "exec" } & ContextPlugin)
  | { readonly kind: "unsupported"; readonly why: string };

export interface KubeContext {
  readonly name: string;
  /** "" if its cluster is missing. */
  readonly server: string;
  /** The server with its proxy and TLS name. Two contexts with one route may still reach two clusters. */
  readonly route: string;
  readonly isCurrent: boolean;
  /** An absolute path. */
  readonly file: string;
  readonly signIn: ContextSignIn;
}

/** A null file means KUBECONFIG, or else ~/.kube/config. Without either, the list is empty. Throws for an unusable file. */
export function listContexts(file: string | null): readonly KubeContext[] {
  const config = loadKubeconfig({ kind: "kubeconfig", file, context: null });
  return config.contexts.flatMap(({ name, cluster, user }) => {
    const entry = config.entry("context", name);
    if (entry === null) return [];
    const { server = "", proxyUrl = "", tlsServerName = "" } = config.getCluster(cluster) ?? {};
    const route = JSON.stringify([server.replace(/\/+$/, ""), proxyUrl, tlsServerName]);
    const signIn: ContextSignIn =
      server === "" ? { kind: "unsupported", why: `its cluster ${cluster} is missing` } : describeSignIn(config, user);
    return [{ name, server, route, isCurrent: name === config.contextOfKubectl, file: entry.file, signIn }];
  });
}

function describeSignIn(config: Kubeconfig, user: string): ContextSignIn {
  try {
    const declared = findPlugin(config, user);
    if (declared === null) return { kind: "static" };
    const plugin = { command: declared.command, args: declared.args, env: declared.env };
    const cloud = detectCloud(declared);
    if (cloud !== null) return { kind: "cloud", cloud, plugin };
    // A person has a terminal, though the bot has none.
    const why = checkRunnable({ ...declared, needsTerminal: false });
    return why === null ? { kind: "exec", ...plugin } : { kind: "unsupported", why };
  } catch (error) {
    return { kind: "unsupported", why: errorMessage(error) };
  }
}

/** A cloud's plugin with an unknown option can still be run like any other plugin. */
function detectCloud(plugin: NamedPlugin): Cloud | null {
  try {
    return findBuiltInSignIn(plugin)?.cloud ?? null;
  } catch (error) {
    if (error instanceof NotBuiltIn) return null;
    throw error;
  }
}
