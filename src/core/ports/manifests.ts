// The port that parses submitted manifests, off the main event loop and within limits.

import type { JsonObject } from "../json/json.ts";
import type { Refusal } from "../refusal.ts";
import type { YamlNode } from "./yaml-outline.ts";

export interface ManifestDocument {
  /** The document's number, counted from 1, and its first line. */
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

export interface SyntaxProblem {
  /** In UTF-16 code units. */
  readonly offset: number;
  readonly message: string;
}

export interface Manifests {
  /**
   * Parses a YAML or JSON text into JSON documents, as kubectl does, and expands `List` kinds. Refuses, with line and
   * path: what kubectl refuses, duplicate keys, integers that would be rounded, aliases, and input that is too deep,
   * too large or too slow. The same text always gives the same documents.
   */
  read(text: string, as?: ManifestReadMode): Promise<readonly ManifestDocument[] | Refusal>;
  /**
   * The lines of fields that the API server names, `.spec.containers[name="app"].image` or `spec.ports[0].port`, in the document
   * of that index; null for one that is not written there.
   */
  linesOf(text: string, index: number, fields: readonly string[]): Promise<readonly (number | null)[]>;
  /**
   * Returns the position of each value in each document, or null if the text is not YAML. Refuses text that is too
   * large or too slow.
   */
  outline(text: string): Promise<readonly YamlNode[] | null | Refusal>;
  /** The first error of any YAML text, such as a program's settings, or null. Refuses as `outline` does. */
  findSyntaxError(text: string): Promise<SyntaxProblem | null | Refusal>;
}
