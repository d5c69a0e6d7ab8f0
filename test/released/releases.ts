// Loads the recorded interface of each past release from its folder.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Schema } from "../../src/core/config/settings.ts";
import type { Param } from "../../src/core/verbs/params.ts";
import { type Documented, onlyDocumented } from "./documented.ts";

const here = fileURLToPath(new URL(".", import.meta.url));

/** What people type, name and read: written by `write.ts`. */
export interface Names {
  readonly verbs: Readonly<Record<string, ReleasedVerb>>;
  readonly configSchema: Schema;
  /** Usage lines; one that begins with a bracket or a flag goes on with the line before. */
  readonly commandLine: readonly string[];
  readonly metrics: Readonly<Record<string, { readonly kind: string; readonly labels: readonly string[] }>>;
  readonly refusalCodes: readonly string[];
  readonly auditEvents: readonly string[];
  readonly environment: readonly string[];
  readonly routes: readonly string[];
  /** The exports of `countersign/operator-kit`. Absent before 0.2.0. */
  readonly operatorKit?: readonly string[];
  /** The exports of `countersign/plugin` and `countersign/plugin/testing`. Absent before 0.3.0. */
  readonly plugin?: readonly string[];
  readonly pluginTesting?: readonly string[];
}

export interface ReleasedVerb {
  /** Absent: the bot's own. */
  readonly system?: string;
  readonly kind: "read" | "change" | "own";
  readonly params: Readonly<Record<string, Param<unknown>["place"]>>;
  readonly examples: readonly string[];
}

export interface Release {
  readonly name: string;
  readonly directory: string;
  /** What later versions must keep. Since 0.4.0, that is only what its user docs show. */
  readonly names: Names;
  text(file: string): string;
  json<T>(file: string): T;
}

export const releases: readonly Release[] = readdirSync(here, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => releaseIn(name))
  .toSorted((one, other) => one.name.localeCompare(other.name));

/** Those that called themselves 0.1.0. */
export const earlyReleases: readonly Release[] = releases.filter(({ name }) =>
  ["3b64685", "886f920", "a0ea4e8"].includes(name),
);

export function releaseIn(name: string): Release {
  const directory = join(here, name);
  const text = (file: string): string => readFileSync(join(directory, file), "utf8");
  const json = <T>(file: string): T => JSON.parse(text(file)) as T;
  const readNames = (): Names => {
    const all = json<Names>("names.json");
    const hasList = existsSync(join(directory, "documented.json"));
    return hasList ? onlyDocumented(all, json<Documented>("documented.json")) : all;
  };
  let names: Names | undefined;
  return {
    name,
    directory,
    text,
    json,
    // Read at its first use: `write.ts` imports this file before it has written them.
    get names(): Names {
      names ??= readNames();
      return names;
    },
  };
}
