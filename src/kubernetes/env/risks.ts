// Finds the risks of changed variables: they may hand a Secret to a program, or make it run other code.

import { at } from "../../core/json/json.ts";
import type { RiskFact } from "../../core/policy/risk.ts";
import { isNamedSecret } from "../../core/secrets/hidden-value.ts";
import { formatList } from "../../core/text/format-list.ts";
import type { EnvChange } from "./changes.ts";
import type { KeysBySource } from "./env-from.ts";
import { isLoader, loadsNewCode } from "./loaders.ts";
import { commandLine, findInEnvFrom, referencesIn } from "./references.ts";
import { formatValueFrom, variableName, variableText, withName } from "./variables.ts";

const formatNames = (names: readonly string[]): string => formatList(names, 5);

/** They are catalogued, so a rule that matches any risk allows nothing more by them. `object` is a full name. */
export function envRisks(changes: readonly EnvChange[], known: KeysBySource, object: string): readonly RiskFact[] {
  const uses = changes.flatMap((change) => listSecretVariables(change, known)).map(({ says }) => says);
  return [...secretUseRisks(uses, object), ...loaderRisks(changes, object)];
}

/** Each use names what gets a secret, and from where. */
export function secretUseRisks(uses: readonly string[], object: string): readonly RiskFact[] {
  if (uses.length === 0) return [];
  return [risk("secret-reference", `A secret goes into ${formatNames([...new Set(uses)])}.`, object)];
}

export function loaderRisks(changes: readonly EnvChange[], object: string): readonly RiskFact[] {
  const loaders = [...new Set(changes.flatMap(listLoaders))];
  if (loaders.length === 0) return [];
  return [risk("loads-code", `Other code can run through ${formatNames(loaders)}.`, object)];
}

function risk(kind: RiskFact["kind"], says: string, object: string): RiskFact {
  return { kind, level: "high", says, object, catalogued: true };
}

/** The changed variables that come from a Secret, or copy a secret variable. */
export function listSecretVariables(
  change: Pick<EnvChange, "container" | "after" | "changed">,
  known: KeysBySource,
): readonly { readonly name: string; readonly says: string }[] {
  const { container, after, changed } = change;
  const secret = new Set<string>();
  const mayBeSecret = (name: string): boolean =>
    secret.has(name) || findInEnvFrom(container, known, name).some(({ kind }) => kind === "Secret");
  // In the order of the list, so that the copy of a copy is found too.
  return after.flatMap((variable) => {
    const [name, text] = [variableName(variable), variableText(variable) ?? ""];
    const isReference = Boolean(at(variable, "valueFrom", "secretKeyRef"));
    const copied = referencesIn(text).filter(mayBeSecret);
    if (isReference || copied.length > 0 || isNamedSecret(name, text)) secret.add(name);
    if (!changed.includes(name)) return [];
    if (isReference) return [{ name, says: `${name} (from ${formatValueFrom(variable)})` }];
    return copied.length === 0 ? [] : [{ name, says: `${name} (a copy of ${formatNames([...new Set(copied)])})` }];
  });
}

const shell = /(?:^|\/)(?:ba|da|a|z|k)?sh$/;

function listLoaders({ container, before, after, changed }: EnvChange): readonly string[] {
  const words = commandLine(container);
  // The kubelet pastes `$(NAME)` into a script, or into the program's name, before anything parses it.
  const inCommand = referencesIn((words.some((word) => shell.test(word)) ? words : words.slice(0, 1)).join(" "));
  const origins = new Map<string, string>();
  const found = after.flatMap((variable) => {
    const [name, text] = [variableName(variable), variableText(variable)];
    const through = referencesIn(text ?? "").flatMap((used) => origins.get(used) ?? []);
    const origin = changed.includes(name) ? name : through[0];
    if (origin === undefined) return [];
    origins.set(name, origin);
    if (origin !== name) return isLoader(name) ? [`${origin} (a part of ${name})`] : [];
    return loadsNewCode(name, variableText(withName(before, name).at(-1)), text) ? [name] : [];
  });
  return [
    ...found,
    ...inCommand.flatMap((name) => (origins.has(name) ? [`${origins.get(name)} (a part of the command)`] : [])),
  ];
}
