// Turns a kubeconfig's exec plugin into the `exec` key of a cluster, without copying a secret.
import type { ExecConfig } from "../../core/config/config.ts";
import type { JsonObject } from "../../core/json/json.ts";
import { redact } from "../../core/secrets/secrets.ts";
import type { ContextPlugin } from "../../integrations/kubernetes/contexts.ts";
import { UsageError } from "../args.ts";

const hasSecret = (text: string): boolean => redact(text) !== text;

/** No name tells that a value is a secret, so only these are taken for harmless. */
const harmless = /(^|_)(REGION|PROFILE|URL|PROXY|HOST|SERVER|CLUSTER|PATH|HOME|DIR|FILE|CONFIG|NAME|ENDPOINTS?)$/i;

export const isHarmlessName = (name: string): boolean => harmless.test(name);

export interface BotPlugin extends ContextPlugin {
  /** The environment variables that the plugin needs. */
  readonly variables: readonly string[];
}

/** Any other variable is only named, and keeps its value in the kubeconfig or the environment. */
function toExecConfig({ command, args, env, variables }: BotPlugin): ExecConfig {
  if (command === null) throw new Error("the program that it signs in with is not installed");
  const passEnv = Object.keys(env).filter((name) => !harmless.test(name) || hasSecret(`${name}=${env[name]}`));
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
