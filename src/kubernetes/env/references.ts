// Finds what a container's variables take from elsewhere: from `envFrom`, and from each other by `$(NAME)`.

import { type Json, listAt } from "../../core/json/json.ts";
import type { KeysBySource } from "./env-from.ts";
import { formatSource, listEnvFrom, type Source } from "./env-from.ts";
import { type Env, variableName, variableText } from "./variables.ts";

/** `$$` is an escaped dollar sign (k8s.io/kubernetes, third_party/forked/golang/expansion). */
export const referencesIn = (text: string): readonly string[] =>
  [...text.matchAll(/\$\$|\$\(([\w.-]+)\)/g)].flatMap(([, name]) => name ?? []);

export const commandLine = (container: Json): readonly string[] =>
  [...listAt(container, "command"), ...listAt(container, "args")].map(String);

/** The sources that have the name, or may have it because they could not be read. The one that counts comes first. */
export function findInEnvFrom(
  container: Json,
  known: KeysBySource,
  name: string,
): readonly (Source & { readonly isCertain: boolean })[] {
  return listEnvFrom(container)
    .toReversed()
    .flatMap((source) => {
      const keys = known.get(formatSource(source));
      const mayHave = name.startsWith(source.prefix) && (keys?.includes(name.slice(source.prefix.length)) ?? true);
      return mayHave ? [{ ...source, isCertain: keys !== undefined }] : [];
    });
}

export const namesInEnvFrom = (container: Json, known: KeysBySource): readonly string[] =>
  listEnvFrom(container).flatMap((source) => (known.get(formatSource(source)) ?? []).map((key) => source.prefix + key));

export interface Reference {
  readonly name: string;
  /** The variable that holds it, or "the command". */
  readonly usedBy: string;
}

/** The kubelet adds such variables for each Service. */
const serviceVariable = /_SERVICE_(?:HOST|PORT\w*)$|_PORT_\d+_(?:TCP|UDP)/;

/** A variable sees only earlier ones, and the command sees all. The kubelet leaves any other `$(NAME)` as it is. */
function listUnresolved(container: Json, env: Env, known: KeysBySource): readonly Reference[] {
  const defined = new Set(namesInEnvFrom(container, known));
  const unresolvedIn = (text: string, usedBy: string): readonly Reference[] =>
    referencesIn(text).flatMap((name) => (defined.has(name) || serviceVariable.test(name) ? [] : [{ name, usedBy }]));
  const inVariables = env.flatMap((variable) => {
    const found = unresolvedIn(variableText(variable) ?? "", variableName(variable));
    defined.add(variableName(variable));
    return found;
  });
  return [...inVariables, ...unresolvedIn(commandLine(container).join(" "), "the command")];
}

export function listBroken(
  container: Json,
  [before, after]: readonly [Env, Env],
  known: KeysBySource,
): readonly Reference[] {
  const earlier = listUnresolved(container, before, known);
  return listUnresolved(container, after, known).filter(
    ({ name, usedBy }) => !earlier.some((old) => old.name === name && old.usedBy === usedBy),
  );
}
