// Adds to a plan what its script and the configuration say about its session, and compares SETs with the database's.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import { isRefusal, type Refusal, refuse } from "../../../../core/refusal.ts";
import type { SqlInput } from "../../../../core/sql/input.ts";
import type { FoundSession } from "../../../../core/sql/inspection.ts";
import { runsAsOwner } from "../../../../core/sql/session.ts";
import type { SqlStatement } from "../../../../core/sql/statements.ts";
import { visible } from "../../../../core/text/visible.ts";
import { checkStaysOff, withWaysOn } from "./row-security.ts";
import { chooseSettings, refuseSet } from "./settings.ts";
import { chooseTimeouts } from "./timeouts.ts";

/** Needs no connection. */
export function withSession(
  input: SqlInput,
  entry: DatabaseEntry,
  statements: readonly SqlStatement[],
): SqlInput | Refusal {
  const { sets = [], isolation, endsInRollback } = statements[0]?.frame ?? {};
  const { owner, timeZone } = entry;
  const settings = checkOneRoleEach(entry, input, statements) ?? chooseSettings(entry, statements, input);
  if (isRefusal(settings)) return settings;
  const switched = checkStaysOff({ ...input, ...settings });
  if (switched !== null) return withWaysOn(switched, entry, input);
  const timeouts = chooseTimeouts(sets, input);
  if (isRefusal(timeouts)) return timeouts;
  return {
    ...(timeZone !== undefined && { timeZone }),
    ...input,
    ...settings,
    ...timeouts,
    ...(owner !== undefined && statements.some((statement) => runsAsOwner(statement, input)) && { owner }),
    ...(!input.asOwner && statements.some(({ temporary }) => temporary !== undefined) && { hasTemporaryTables: true }),
    ...(isolation !== undefined && { isolation }),
    ...(endsInRollback && { endsInRollback }),
  };
}

/** As the owner, its write would get the owner's rights. As the login, its table would get the wrong owner. */
function checkOneRoleEach(
  { owner }: DatabaseEntry,
  { asOwner }: SqlInput,
  statements: readonly SqlStatement[],
): Refusal | null {
  const mixed = statements.find(
    ({ defines, writes, temporary }) => defines.length > 0 && writes.length > 0 && !temporary,
  );
  if (owner === undefined || asOwner || mixed === undefined) return null;
  return refuse(
    "sql-refused",
    `The statement at line ${mixed.line} is DDL and a write. DDL runs as ${owner}, and a write does not.`,
    "Create the table first. Then fill it: WITH moved AS (DELETE … RETURNING *) INSERT INTO … SELECT * FROM moved",
  );
}

export function withFoundSession(
  input: SqlInput,
  found: FoundSession,
  statements: readonly SqlStatement[],
): SqlInput | Refusal {
  const { timeZone, defaults, role } = found;
  const asLogin = statements.filter((statement) => input.owner === undefined || !runsAsOwner(statement, input));
  return (
    checkSameValues(found, statements) ?? {
      ...input,
      timeZone,
      ...(Object.keys(defaults).length > 0 && { defaults }),
      ...(asLogin.some(mayCreateOwned) && { creator: role }),
    }
  );
}

/** An index and its like belong to their table's owner. */
const mayCreateOwned = ({ command, temporary }: SqlStatement): boolean =>
  temporary === undefined &&
  /\b(CREATE (?!INDEX|TRIGGER|POLICY|RULE|ROLE|CAST|USER)|SELECT INTO|IMPORT|DO$|CALL$)/.test(command);

const zoneKey = (zone: string): string => zone.toLowerCase().replace(/^(etc\/)?(utc|gmt)$/, "utc");

function checkSameValues({ timeZone, schemas, userSchema }: FoundSession, statements: readonly SqlStatement[]) {
  for (const set of statements[0]?.frame?.sets ?? []) {
    const { name, values } = set;
    if (name === "timezone" && values.some((zone) => zoneKey(zone) !== zoneKey(timeZone))) {
      const hint = "Leave it out. Write the zone into each time, or use AT TIME ZONE.";
      return refuseSet(set, `reads and writes of this database use ${timeZone}`, hint);
    }
    if (name !== "search_path" || values.every((value) => value === "")) continue;
    const wanted = values.flatMap((schema) => (schema === "$user" ? (userSchema ?? []) : schema));
    const path = wanted.includes("pg_catalog") ? wanted : ["pg_catalog", ...wanted];
    if (JSON.stringify(path) !== JSON.stringify(schemas)) {
      const hint = "Leave it out, and write a table's schema before its name.";
      return refuseSet(set, `the bot looks for names in ${visible(schemas.join(", "))}`, hint);
    }
  }
  return null;
}
