// Turns a kubeconfig's exec plugin into the `exec` key of a cluster, without copying a secret.
import type { ExecConfig } from "../../core/config/config.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { redact } from "../../core/secrets/secrets.ts";
import type { ContextPlugin } from "../../integrations/kubernetes/contexts.ts";
import { UsageError } from "../args.ts";

const hasSecret = (text: string): boolean => redact(text) !== text;

/** A name can't show that a value is a secret, so only these names are treated as harmless. */
const harmlessName = /(^|_)(REGION|PROFILE|URL|PROXY|HOST|SERVER|CLUSTER|PATH|HOME|DIR|FILE|CONFIG|NAME|ENDPOINTS?)$/i;

export const isHarmlessName = (name: string): boolean => harmlessName.test(name);

export interface BotPlugin extends ContextPlugin {
  /** The environment variables that the plugin needs. */
  readonly variables: readonly string[];
}

/** Copies only harmless variables. The others are only named, and keep their values in the kubeconfig or the environment. */
function toExecConfig({ command, args, env, variables }: BotPlugin): ExecConfig {
  if (command === null) throw new Error("the program that it signs in with is not installed");
  const passEnv = Object.keys(env).filter((name) => !harmlessName.test(name) || hasSecret(`${name}=${env[name]}`));
  const plain = Object.entries(env).filter(([name]) => !passEnv.includes(name));
  return { command, args, env: Object.fromEntries(plain), passEnv: [...passEnv, ...variables] };
}

export function execKey(plugin: BotPlugin): JsonObject {
  const { command, args, env, passEnv } = toExecConfig(plugin);
  if (hasSecret(args.join(" ")) || args.slice(0, -1).includes("-p"))
    throw new UsageError(
      "An argument of this context's plugin seems to be a secret, and the configuration must name them all. Let the plugin read it from a file or a variable.",
    );
  return {
    command,
    ...(args.length > 0 && { args }),
    ...(Object.keys(env).length > 0 && { env }),
    ...(passEnv.length > 0 && { passEnv }),
  };
}
