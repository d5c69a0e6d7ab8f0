// Connects to each configured database with each of its logins, and says what they can do.

import type { Config } from "../../core/config/config.ts";
import { type LoginKind, loginKinds } from "../../core/config/databases.ts";
import { formatHint } from "../../core/hint.ts";
import { hintOf, isRefusal, type Refusal } from "../../core/refusal.ts";
import { capitalize } from "../../core/text/capitalize.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { postgres } from "../../integrations/postgres/index.ts";
import type { Connector } from "../../integrations/postgres/port.ts";
import { readRights } from "../../integrations/postgres/rights/read.ts";
import type { ConfiguredServer } from "../../integrations/system/define.ts";
import { configuredServers, openInstance, type SecretLookup } from "../../integrations/system/open.ts";
import { judgeGrants } from "./database-grants.ts";
import { judgeLogin } from "./database-logins.ts";
import { type CheckContext, type Finding, fail, warn } from "./finding.ts";

const oldestVersion = 140_000;

export async function checkDatabases({
  config,
  secrets: { named = () => undefined },
}: Pick<CheckContext, "config" | "secrets">): Promise<readonly Finding[]> {
  const found = await Promise.all(
    configuredServers(postgres, config, named).map((server) => checkServer(server, named)),
  );
  return [...found.flat(), ...checkEnvironments(config)];
}

/** A misspelled environment would get past the freezes of the right one. */
function checkEnvironments({ databases, clusters }: Config): readonly Finding[] {
  const known = [...new Set(clusters.map(({ environment }) => environment))];
  return databases
    .filter(({ environment }) => !known.includes(environment))
    .map(({ name, environment }) =>
      warn(
        `database ${name}`,
        `No cluster has its environment ${environment}.`,
        `Check the spelling. Clusters have ${known.join(", ")}.`,
      ),
    );
}

async function checkServer(server: ConfiguredServer<unknown>, named: SecretLookup): Promise<readonly Finding[]> {
  try {
    const { withheld, port } = openInstance(postgres, server, named);
    if (withheld !== undefined)
      return [fail(server.called, withheld, "Name a database other than the store, with passwords of its own.")];
    const connector = port as Connector;
    const kinds = loginKinds.filter((kind) => connector.entry.logins[kind] !== undefined);
    return (await Promise.all(kinds.map((kind) => checkLogin(connector, kind)))).flat();
  } catch (error) {
    const fix = "Set what it names and see that its files can be read; the bot does not start without them.";
    return [fail(server.called, errorMessage(error), fix)];
  }
}

async function checkLogin(connector: Connector, kind: LoginKind): Promise<readonly Finding[]> {
  const topic = `${kind} login of database ${connector.entry.name}`;
  try {
    const rights = await readRights(connector, kind);
    if (isRefusal(rights)) return [fail(topic, rights.message, formatForAdmin(rights))];
    if (rights.version < oldestVersion) return [fail(topic, "The server is older than PostgreSQL 14.", "Upgrade it.")];
    const login = { ...rights.grants, entry: connector.entry, kind };
    return [...judgeLogin(topic, kind, rights), ...judgeGrants(topic, login)];
  } catch (error) {
    return [fail(topic, `Its rights are unknown: ${errorMessage(error)}.`, "Let it read the system catalogs.")];
  }
}

/** Whoever runs doctor is the admin, and needs no label. */
const formatForAdmin = (refusal: Refusal): string =>
  formatHint(hintOf(refusal).map((part) => (part.kind === "for-admin" ? capitalize(part.text) : part)));
