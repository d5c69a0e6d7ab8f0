// The interface of a ready-made operator for one platform, which `countersign operator` runs.
import type { JsonObject } from "../core/json/json.ts";
import type { Operator } from "./operator.ts";

export interface Adapter {
  /** The operator's name in its manifest, and on the command line. */
  readonly name: string;
  readonly title: string;
  /** Equals its operator's type, so that the manifest can be printed without credentials. */
  readonly type: string;
  readonly specSchema: JsonObject;
  /** The environment variables that it reads, each with what it holds. */
  readonly variables: Readonly<Record<string, string>>;
  /** Makes no network call. Throws an error that names a missing variable. */
  open(env: (variable: string) => string | undefined): Operator;
}
