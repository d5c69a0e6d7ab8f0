// An operator for a known platform, as `countersign operator` runs it.
import type { JsonObject } from "../core/json/json.ts";
import type { Operator } from "./operator.ts";

export interface Adapter {
  /** The operator's name in its manifest, and on the command line. */
  readonly name: string;
  readonly title: string;
  /** As its operator's. The manifest is printed without any credential at hand. */
  readonly type: string;
  readonly specSchema: JsonObject;
  /** The environment variables that it reads, each with what it holds. */
  readonly variables: Readonly<Record<string, string>>;
  /** Calls nothing. Throws a sentence that names a missing variable. */
  open(named: (variable: string) => string | undefined): Operator;
}
