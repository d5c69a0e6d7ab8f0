// Finds the database's values of the settings by which the server reads times, dates, intervals and money.

import { type LoginKind, loginKinds } from "../../../core/config/databases.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlSettings } from "../../../core/sql/session.ts";
import { beginReadOnly } from "../inspect/explain.ts";
import type { Connector, Session } from "../port.ts";

const withinMs = 5_000;

/** `reset_val` is free of what another client of a pooler has set. */
const defaultsQuery = `WITH stored AS (
  SELECT setdatabase, setrole, lower(split_part(item, '=', 1)) AS key, substr(item, strpos(item, '=') + 1) AS value
  FROM pg_db_role_setting, unnest(setconfig) item
  WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database())))
SELECT lower(name), reset_val,
  (SELECT value FROM stored WHERE key = lower(name) AND setrole = 0 ORDER BY setdatabase DESC LIMIT 1),
  EXISTS (SELECT FROM stored JOIN pg_roles r ON r.oid = setrole WHERE key = lower(name) AND rolname = session_user)
FROM pg_settings WHERE name IN ('TimeZone', 'DateStyle', 'IntervalStyle', 'lc_monetary')`;

interface Default {
  readonly name: string;
  readonly ofLogin: string;
  /** null: it is in the server's file, and the login's own default hides it. */
  readonly ofDatabase: string | null;
}

async function readDefaults(session: Session): Promise<readonly Default[]> {
  await beginReadOnly(session, withinMs);
  await session.query("SET LOCAL search_path = pg_catalog");
  const { rows } = await session.query(defaultsQuery);
  await session.query("ROLLBACK");
  return rows.map(([name, ofLogin, stored, hasOwn]) => ({
    name: name ?? "",
    ofLogin: ofLogin ?? "",
    ofDatabase: stored ?? (hasOwn === "t" ? null : (ofLogin ?? "")),
  }));
}

interface Asking {
  readonly login: LoginKind;
  /** If it is known, the database's is not needed. */
  readonly timeZone: string | undefined;
}

/** Returns the time zone, and those of the others in which the login differs. */
export async function findDefaults(
  connector: Connector,
  session: Session,
  { login, timeZone }: Asking,
): Promise<{ readonly timeZone: string; readonly defaults: SqlSettings } | Refusal> {
  const own = (await readDefaults(session)).filter(({ name }) => name !== "timezone" || timeZone === undefined);
  const all = await askUntilKnown(connector, login, own);
  if (isRefusal(all)) return all;
  const zones = [...new Set(all.filter(({ name }) => name === "timezone").map(({ ofLogin }) => ofLogin))];
  const zone = timeZone ?? findKnown(all, "timezone") ?? (zones.length === 1 ? zones[0] : undefined);
  if (zone === undefined) return refuseUnknownZone(connector.entry.name);
  const differing = own.flatMap(({ name, ofLogin }) => {
    // Failing that, the writing login's value holds for reads too.
    const value = findKnown(all, name) ?? all.findLast((one) => one.name === name)?.ofLogin ?? ofLogin;
    return name === "timezone" || value.toLowerCase() === ofLogin.toLowerCase() ? [] : [[name, value] as const];
  });
  return { timeZone: zone, defaults: Object.fromEntries(differing) };
}

const findKnown = (all: readonly Default[], name: string): string | null =>
  all.find((one) => one.name === name && one.ofDatabase !== null)?.ofDatabase ?? null;

/** Another login may have no default of its own. */
async function askUntilKnown(connector: Connector, asked: LoginKind, own: readonly Default[]) {
  const all = [...own];
  const isKnown = () => own.every(({ name }) => findKnown(all, name) !== null);
  let failure: Refusal | null = null;
  for (const login of loginKinds) {
    if (isKnown() || connector.entry.logins[login] === undefined) continue;
    const found = login === asked ? own : await connector.withSession({ login, withinMs }, readDefaults);
    if (isRefusal(found)) failure = found;
    else all.push(...found);
  }
  return isKnown() ? all : (failure ?? all);
}

const refuseUnknownZone = (name: string): Refusal =>
  refuse(
    "target-refuses",
    `The bot's logins have different time zones of their own, which hide that of database ${name}.`,
    "Admin: set “timeZone” in the database's entry.",
  );
