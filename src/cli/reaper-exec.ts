// Reads the flags that let the reaper run an exec plugin. It has no configuration, so they replace `clusters[].exec`.
import { isAbsolute } from "node:path";
import type { ExecConfig } from "../core/config/config.ts";
import { isOwnVariable } from "../core/secrets/own-variables.ts";
import { PluginNotApproved } from "../integrations/kubernetes/credentials/approved-plugin.ts";
import { UsageError } from "./args.ts";

export const execOptions = {
  "exec-command": { type: "string" },
  "exec-arg": { type: "string", multiple: true },
  "exec-env": { type: "string", multiple: true },
} as const;

export interface ExecFlags {
  readonly "exec-command"?: string;
  readonly "exec-arg"?: readonly string[];
  /** NAME=VALUE as in `env`, or NAME as in `passEnv`. */
  readonly "exec-env"?: readonly string[];
}

export function parseExec(flags: ExecFlags): ExecConfig | null {
  const { "exec-command": command, "exec-arg": args = [], "exec-env": variables = [] } = flags;
  if (command === undefined && args.length + variables.length === 0) return null;
  if (command === undefined || !isAbsolute(command))
    throw new UsageError("--exec-command needs the absolute path of the kubeconfig's exec plugin.");
  const passEnv = variables.filter((variable) => !variable.includes("="));
  const botVariable = passEnv.find(isOwnVariable);
  if (botVariable !== undefined)
    throw new UsageError(`--exec-env ${botVariable} is one of the bot's own variables, which no plugin gets.`);
  const pairs = variables.filter((variable) => variable.includes("=")).map((variable) => variable.split(/=(.*)/s, 2));
  return { command, args, env: Object.fromEntries(pairs), passEnv };
}

/** Throws the error again, with flags in place of its advice about the configuration. */
export function rethrowWithFlagHint(error: unknown): never {
  if (!(error instanceof PluginNotApproved)) throw error;
  const { command, args, env, passEnv } = error.wanted;
  const variables = [...Object.entries(env).map((pair) => pair.join("=")), ...passEnv];
  const flags = [
    `--exec-command=${command}`,
    ...args.map((arg) => `--exec-arg=${arg}`),
    ...variables.map((variable) => `--exec-env=${variable}`),
  ];
  const quoted = flags.map((flag) => (/^[\w=/.:@,-]+$/.test(flag) ? flag : `'${flag.replaceAll("'", "'\\''")}'`));
  throw new UsageError(`${error.why}. To let the reaper run it, add: ${quoted.join(" ")}`);
}
