// Reads which exec plugin a kubeconfig's user names, and finds its program as kubectl does. Runs nothing.
import { accessSync, constants, statSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { at, isJsonObject, type Json, listAt, textAt } from "../../../core/json/json.ts";
import type { Kubeconfig } from "../kubeconfig.ts";

export interface NamedPlugin {
  /** The command as written in the kubeconfig. */
  readonly name: string;
  /** An absolute path, or null if there is no such program. */
  readonly command: string | null;
  readonly args: readonly string[];
  /** The values may be secrets. */
  readonly env: Readonly<Record<string, string>>;
  readonly apiVersion: string;
  readonly needsTerminal: boolean;
  /** It may ask questions, if there is a terminal. */
  readonly mayAsk: boolean;
  readonly provideClusterInfo: boolean;
}

/** Returns null if the user needs no program. Throws if it needs one in an unsupported way. */
export function findPlugin(config: Kubeconfig, userName: string): NamedPlugin | null {
  const user = config.getUser(userName);
  const entry = config.entry("user", userName);
  if (user === null) return null;
  refuseForeignProvider(user.authProvider);
  const exec = at(entry?.written, "exec") ?? null;
  if (entry === null || exec === null) return null;
  // With any of these, kubectl does not run the plugin either.
  if (user.token || user.authProvider || user.username || user.certData || user.certFile) return null;
  const name = at(exec, "command");
  const args = at(exec, "args") ?? [];
  const env = listAt(exec, "env").map((variable) => [at(variable, "name"), at(variable, "value") ?? ""] as const);
  const isEnvValid = Array.isArray(at(exec, "env") ?? []) && env.flat().every(isText);
  if (!isText(name) || name === "" || !Array.isArray(args) || !args.every(isText) || !isEnvValid)
    throw new Error("its exec plugin needs a command, and its args and env must be lists with quoted values");
  return {
    name,
    command: findProgram(name, dirname(entry.file)),
    args,
    env: Object.fromEntries(env),
    apiVersion: textAt(exec, "apiVersion"),
    needsTerminal: at(exec, "interactiveMode") === "Always",
    mayAsk: at(exec, "interactiveMode") !== "Never",
    provideClusterInfo: at(exec, "provideClusterInfo") === true,
  };
}

const isText = (value: Json | undefined): value is string => typeof value === "string" && !value.includes("\0");

/** A path is relative to the kubeconfig. A name is looked for in the absolute folders of PATH. */
function findProgram(name: string, directory: string): string | null {
  const folders = (process.env.PATH ?? "").split(delimiter).filter(isAbsolute);
  const files = name.includes("/") ? [resolve(directory, name)] : folders.map((folder) => join(folder, name));
  return files.find(isProgram) ?? null;
}

export function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** client-node's other providers, and any with `exec`, run programs. */
function refuseForeignProvider(provider: unknown): void {
  if (provider === undefined || provider === null) return;
  const name = isJsonObject(provider) ? textAt(provider, "name") : "";
  const runsProgram = isJsonObject(provider) && at(provider, "config", "exec") !== undefined;
  if ((name === "oidc" || name === "tokenFile") && !runsProgram) return;
  throw new Error(
    `its auth provider ${name} may run a program, and kubectl has dropped it too. Write the kubeconfig again with a current CLI, which uses an exec plugin`,
  );
}

const apiVersions = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"];

/** Returns why the bot can't run the plugin even if it is approved, or null. */
export function checkRunnable({ apiVersion, needsTerminal }: NamedPlugin): string | null {
  if (!apiVersions.includes(apiVersion)) return `its exec plugin's apiVersion must be ${apiVersions.join(" or ")}`;
  return needsTerminal ? "its exec plugin has interactiveMode: Always, and the bot has no terminal" : null;
}
