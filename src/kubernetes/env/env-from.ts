// Lists the ConfigMaps and Secrets whose keys all become a container's variables.

import { at, type Json, listAt, textAt } from "../../core/json/json.ts";

export interface Source {
  readonly kind: "ConfigMap" | "Secret";
  readonly name: string;
}

/** The keys of each source of `envFrom`, by `formatSource`. One that could not be read is absent. */
export type KeysBySource = ReadonlyMap<string, readonly string[]>;

export const formatSource = ({ kind, name }: { readonly kind: string; readonly name: string }): string =>
  `${kind} ${name}`;

/** In the order of `envFrom`, where a later source overrides an earlier one. */
export function listEnvFrom(container: Json): readonly (Source & { readonly prefix: string })[] {
  return listAt(container, "envFrom").map((entry) => ({
    kind: at(entry, "secretRef") ? "Secret" : "ConfigMap",
    name: textAt(entry, "secretRef", "name") || textAt(entry, "configMapRef", "name"),
    prefix: textAt(entry, "prefix"),
  }));
}
