// Types for the structure of a YAML or JSON text with the offset of each value, so that one value can be edited in place.

/** Offsets in UTF-16 code units. The range excludes anchors, tags and comments. */
interface Range {
  readonly start: number;
  readonly end: number;
}

export interface YamlScalar extends Range {
  readonly kind: "scalar";
  /** `empty`: nothing is written. `block`: the range is the one line of a block scalar. `fixed`: it can't be edited. */
  readonly style: "plain" | "single" | "double" | "alias" | "empty" | "block" | "fixed";
  /** As kubectl and Helm read it: `1.10` is the number 1.1. */
  readonly value: string | number | boolean | null;
}

interface YamlEntry {
  readonly key: string;
  readonly keyStart: number;
  readonly value: YamlNode;
}

interface Collection extends Range {
  readonly isFlow: boolean;
  /** The block scalar that holds it: its value, and where it ends. */
  readonly block?: { readonly value: string; readonly end: number };
}

export interface YamlMap extends Collection {
  readonly kind: "map";
  readonly entries: readonly YamlEntry[];
}

export interface YamlList extends Collection {
  readonly kind: "list";
  readonly items: readonly YamlNode[];
}

/** A literal block scalar that holds a map or a list, such as a patch or Helm values, is given as that map or list. */
export type YamlNode = YamlScalar | YamlMap | YamlList;
