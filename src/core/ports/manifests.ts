// The port that parses submitted manifests, off the main event loop and within limits.

import type { JsonObject } from "../json/json.ts";
import type { Refusal } from "../refusal.ts";
import type { YamlNode } from "./yaml-outline.ts";

export interface ManifestDocument {
  /** From 1, and the line where it starts. */
  readonly index: number;
  readonly line: number;
  readonly content: JsonObject;
  /** The first fifty values that YAML read differently from how they were typed. Absent if there are none. */
  readonly readAs?: readonly ReinterpretedValue[];
}

/** A value that YAML reinterpreted: `0400`, for example, is 256. */
export interface ReinterpretedValue {
  readonly field: string;
  readonly typed: string;
  readonly value: number | boolean;
}

/** `objects` is the default. `maps` is for an outside system, whose documents need no apiVersion, kind or metadata. */
export type ManifestReadMode = "objects" | "maps";

export interface Manifests {
  /**
   * The documents of a YAML or JSON text, as JSON, read as kubectl reads them. Refuses what kubectl refuses, what the API server
   * takes otherwise (a key with two values), integers that would be rounded, aliases, depth and size beyond the limits, and what
   * takes too long; with line and path. `List` kinds are taken apart. The same text twice gives the same documents.
   */
  read(text: string, as?: ManifestReadMode): Promise<readonly ManifestDocument[] | Refusal>;
  /**
   * The lines of fields that the API server names, `.spec.containers[name="app"].image` or `spec.ports[0].port`, in the document
   * of that index; null for one that is not written there.
   */
  linesOf(text: string, index: number, fields: readonly string[]): Promise<readonly (number | null)[]>;
  /** Where each value of each document stands. null if the text is no YAML. Refuses what is too large or too slow. */
  outline(text: string): Promise<readonly YamlNode[] | null | Refusal>;
}
