// Gives a kubeconfig's exec plugin the admin's whole shell, as kubectl does, except for the bot's secrets.
import { isJsonObject, type Json } from "../../core/json/json.ts";
import { ownVariables } from "../../core/secrets/own-secret-places.ts";
import { isOwnVariable } from "../../core/secrets/own-variables.ts";
import { isHarmless, isSecretName } from "../../core/secrets/secret-names.ts";
import { envFileBeside, readEnvFile } from "../env-file.ts";
import { type Draft, rotatedVariables } from "./draft.ts";
import { isHarmlessName } from "./exec-key.ts";

export interface Shell {
  readonly env: Readonly<Record<string, string>>;
  /** The names of the variables that were left out. */
  readonly hidden: readonly string[];
}

export function shellWithoutSecrets({ config }: Draft, env: NodeJS.ProcessEnv): Shell {
  const inFile = readEnvFile(envFileBeside(config.file));
  const forPlugins = variablesIn(config.json, (key) => key === "passEnv");
  const secretsInFile = [...inFile].flatMap(([name, value]) =>
    isSecretName(name) || !(isHarmlessName(name) || isHarmless(value)) ? name : [],
  );
  const own = ownVariables(null, (name) => env[name]);
  const names = new Set([
    ...rotatedVariables,
    ...own.flatMap(({ variable, isFor }) => (isFor === "cluster" ? [] : (variable ?? []))),
    // `urlFrom` and `tokenFrom` are older names.
    ...variablesIn(config.json, (key) => key !== "passEnv" && /Env$|^(url|token|redisUrl)From$/.test(key)),
    ...secretsInFile.filter((name) => inFile.get(name) === env[name] && !forPlugins.includes(name)),
  ]);
  const values = [...names].flatMap((name) => [env[name]?.trim() ?? "", inFile.get(name) ?? ""]);
  const isHidden = (name: string, value: string): boolean =>
    isOwnVariable(name) ||
    names.has(name) ||
    slackToken.test(value) ||
    values.some((secret) => secret.length >= minSecretLength && value.includes(secret));
  const all = Object.entries(env).map(([name, value = ""]) => [name, value] as const);
  return {
    env: Object.fromEntries(all.filter(([name, value]) => !isHidden(name, value))),
    hidden: all.filter(([name, value]) => isHidden(name, value)).map(([name]) => name),
  };
}

const slackToken = /\b(xox[a-z]|xapp)-\w/;

/** A shorter value could occur inside another value by chance. */
const minSecretLength = 12;

/** Collects the strings under the keys that name variables. */
function variablesIn(json: Json, namesVariables: (key: string) => boolean, isBelow = false): readonly string[] {
  if (typeof json === "string") return isBelow ? [json] : [];
  if (!isJsonObject(json) && !Array.isArray(json)) return [];
  return Object.entries(json).flatMap(([key, value]) =>
    variablesIn(value, namesVariables, isBelow || namesVariables(key)),
  );
}
