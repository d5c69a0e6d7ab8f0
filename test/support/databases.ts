// Puts entries of the section `databases` into a configuration, and opens them as the bot does.
import assert from "node:assert/strict";
import { loadContext } from "../../src/app/load-context.ts";
import { isConfigErrors, loadConfig } from "../../src/config/load.ts";
import { renderConfigErrors } from "../../src/config/problem.ts";
import type { Config } from "../../src/core/config/config.ts";
import type { Database } from "../../src/core/ports/databases.ts";
import { postgres } from "../../src/integrations/postgres/index.ts";
import type { Connector } from "../../src/integrations/postgres/port.ts";
import { openSystems } from "../../src/integrations/system/open.ts";
import { configText } from "../cli/config.ts";

/** For the option `config` of `startTestEnv`. */
export const withDatabases =
  (...entries: readonly object[]) =>
  (text: string): string =>
    `${text}\ndatabases: ${JSON.stringify(entries)}\n`;

/** Its one cluster is production. */
export function configWithDatabases(...entries: readonly object[]): Config {
  const clusters = "  - { name: production, environment: production, kubeconfig: /nowhere/kubeconfig }";
  const text = configText({ dataDirectory: "/nowhere/data", checkpoints: "/nowhere/checkpoints", clusters });
  const config = loadConfig(withDatabases(...entries)(text), "c.yaml", loadContext);
  if (isConfigErrors(config)) throw new Error(renderConfigErrors(config));
  return config;
}

/** Without a bot. */
export function openDatabase(
  entry: object,
  env: Readonly<Record<string, string>> = {},
): { readonly database: Database; readonly connector: Connector } {
  const [opened] = openSystems([postgres], configWithDatabases(entry), (name) => env[name]).all;
  assert.ok(opened?.database);
  return { database: opened.database, connector: opened.port as Connector };
}
