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

export function shellWithoutSecrets({ config }: Pick<Draft, "config">, env: NodeJS.ProcessEnv): Shell {
  const fileVariables = readEnvFile(envFileBeside(config.file));
  const pluginVariables = collectVariableNames(config.json, (key) => key === "passEnv");
  const secretsInFile = [...fileVariables].flatMap(([name, value]) =>
    isSecretName(name) || !(isHarmlessName(name) || isHarmless(value)) ? name : [],
  );
  const botVariables = ownVariables(null, (name) => env[name]);
  const names = new Set([
    ...rotatedVariables,
    ...botVariables.flatMap(({ variable, isFor }) => (isFor === "cluster" ? [] : (variable ?? []))),
    // `urlFrom` and `tokenFrom` are older names.
    ...collectVariableNames(config.json, (key) => key !== "passEnv" && /Env$|^(url|token|redisUrl)From$/.test(key)),
    ...secretsInFile.filter((name) => fileVariables.get(name) === env[name] && !pluginVariables.includes(name)),
  ]);
  const values = [...names].flatMap((name) => [env[name]?.trim() ?? "", fileVariables.get(name) ?? ""]);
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
function collectVariableNames(
  json: Json,
  isVariableKey: (key: string) => boolean,
  isUnderVariableKey = false,
): readonly string[] {
  if (typeof json === "string") return isUnderVariableKey ? [json] : [];
  if (!isJsonObject(json) && !Array.isArray(json)) return [];
  return Object.entries(json).flatMap(([key, value]) =>
    collectVariableNames(value, isVariableKey, isUnderVariableKey || isVariableKey(key)),
  );
}
