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
  const secrets = new Set(changes.flatMap((change) => describeSecretUses(change, known)));
  const loaders = new Set(changes.flatMap(listLoaders));
  const risk = (kind: RiskFact["kind"], says: string): RiskFact => ({
    kind,
    level: "high",
    says,
    object,
    catalogued: true,
  });
  return [
    ...(secrets.size === 0 ? [] : [risk("secret-reference", `A secret goes into ${formatNames([...secrets])}.`)]),
    ...(loaders.size === 0 ? [] : [risk("loads-code", `Other code can run through ${formatNames([...loaders])}.`)]),
  ];
}

function describeSecretUses(change: EnvChange, known: KeysBySource): readonly string[] {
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
    if (isReference) return [`${name} (from ${formatValueFrom(variable)})`];
    return copied.length === 0 ? [] : [`${name} (a copy of ${formatNames([...new Set(copied)])})`];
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
