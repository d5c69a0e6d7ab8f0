// Checks a kubeconfig's exec plugin against the one that the configuration approves, and builds its environment.
// Nobody approves a kubeconfig's content, so whoever can edit one could otherwise run any program beside the bot's
// keys.

import { realpathSync } from "node:fs";
import { basename } from "node:path";
import type { ExecConfig } from "../../../core/config/config.ts";
import { assertNotOwnSecret, type OwnSecrets } from "../../../core/secrets/own-secrets.ts";
import { followsSecretFlag, isSecretFlag, isSecretName } from "../../../core/secrets/secret-names.ts";
import { redact } from "../../../core/secrets/secrets.ts";
import { isProgram, type NamedPlugin } from "./named-plugin.ts";
import type { Program } from "./run-plugin.ts";

/** The message says why, and what to write into the configuration. */
export class PluginNotApproved extends Error {
  override readonly name = "PluginNotApproved";
  readonly why: string;
  /** The suggested configuration, with placeholders for anything that may be a secret. */
  readonly wanted: ExecConfig;

  constructor(why: string, plugin: NamedPlugin) {
    const wanted = suggestedExecConfig(plugin);
    const parts = Object.entries(wanted).filter(([, value]) => Object.keys(value).length > 0);
    const keys = parts.map(([key, value]) => `${key}: ${JSON.stringify(value).replaceAll(/"([,:])"/g, '"$1 "')}`);
    super(`${why}. To let the bot run it, write this into the cluster's configuration: exec: { ${keys.join(", ")} }`);
    this.why = why;
    this.wanted = wanted;
  }
}

function suggestedExecConfig({ name, command, args, env }: NamedPlugin): ExecConfig {
  const names = Object.keys(env);
  return {
    command: command ?? (name.startsWith("/") ? name : `/PATH/TO/${basename(name)}`),
    args: args.map((arg, index) => withoutSecret(arg, args[index - 1] ?? "")),
    env: Object.fromEntries(names.filter((key) => !isSecretName(key)).map((key) => [key, placeholder])),
    passEnv: names.filter(isSecretName),
  };
}

const placeholder = "AS IN THE KUBECONFIG";

function withoutSecret(arg: string, previous: string): string {
  const [option = "", ...value] = arg.split("=");
  if (value.length > 0 && isSecretFlag(option)) return `${option}=${placeholder}`;
  const looksRandom = arg
    .split(/[^A-Za-z0-9]/)
    .some((word) => word.length >= 12 && /\d/.test(word) && /[a-z]/i.test(word));
  return followsSecretFlag(arg, previous) || previous === "-p" || looksRandom || redact(arg) !== arg
    ? placeholder
    : arg;
}

/** Says how the kubeconfig's plugin differs from the approved one, or returns null. It quotes no argument or variable value. */
export function describeDifference(plugin: NamedPlugin, approved: ExecConfig): string | null {
  if (!isSameProgram(plugin, approved.command))
    return `it is ${plugin.command ?? plugin.name}, not ${approved.command}`;
  const longer = plugin.args.length > approved.args.length ? plugin.args : approved.args;
  const index = longer.findIndex((_, at) => plugin.args[at] !== approved.args[at]);
  if (index >= 0) return `argument ${index + 1} differs`;
  const names = Object.keys({ ...plugin.env, ...approved.env }).filter((name) => !approved.passEnv.includes(name));
  const variable = names.find((name) => plugin.env[name] !== approved.env[name]);
  return variable === undefined ? null : `the variable ${variable} differs`;
}

/** A bare name need not be on the bot's PATH: only the approved path is ever run. */
function isSameProgram({ name, command }: NamedPlugin, approved: string): boolean {
  if (command === null) return name === approved || name === basename(approved);
  return command === approved || (isProgram(approved) && realpathSync(command) === realpathSync(approved));
}

/** The variables that any program needs to find its files and trust its servers. */
const inheritedNames =
  /^(PATH|HOME|USER|LOGNAME|TMPDIR|TZ|LANG|LC_ALL|XDG_(CONFIG|CACHE|DATA)_HOME|SSL_CERT_(FILE|DIR)|NO_PROXY|no_proxy)$/;
const proxy = /^(HTTPS?_PROXY|https?_proxy)$/;

/** Whether the bot's plugins get this variable without `passEnv`. A proxy's password is one of the bot's secrets. */
export const isInherited = (name: string, value: string): boolean =>
  inheritedNames.test(name) || (proxy.test(name) && !value.includes("@"));

/** Throws `OwnSecretError`. */
export function assertNoOwnSecretPassed({ passEnv }: ExecConfig, ownSecrets: OwnSecrets): void {
  for (const variable of passEnv)
    assertNotOwnSecret(
      ownSecrets,
      { variable, value: process.env[variable] ?? "", to: "cluster" },
      `${variable}, of exec.passEnv,`,
    );
}

/** Throws if the program or a variable is missing. */
export function buildProgram(plugin: NamedPlugin, { command, args, env, passEnv }: ExecConfig): Program {
  if (!isProgram(command)) throw new Error(`the exec plugin ${command} does not exist, or is not executable`);
  const passed = passEnv.map((name) => {
    const value = plugin.env[name] ?? process.env[name];
    if (value === undefined) throw new Error(`${name} of exec.passEnv is set neither there nor in the environment`);
    return [name, value];
  });
  const inheritedEnv = Object.entries(process.env).filter(([name, value = ""]) => isInherited(name, value));
  return { command, args, env: { ...Object.fromEntries([...inheritedEnv, ...passed]), ...env } };
}
