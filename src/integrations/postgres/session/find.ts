// Completes the session of a plan from its database, and tries it, so that what the server refuses gets no card.

import { listAt } from "../../../core/json/json.ts";
import { tryJson } from "../../../core/json/read-json.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { FoundSession, InspectionRequest, SqlInspection } from "../../../core/sql/inspection.ts";
import { writeSettings } from "../../../core/sql/row-security.ts";
import { type SqlSettings, sessionSettings } from "../../../core/sql/session.ts";
import { beginReadOnly } from "../inspect/explain.ts";
import type { Connector, Session } from "../port.ts";
import { QueryError } from "../query-error.ts";
import { findDdlRights } from "./ddl-rights.ts";
import { findDefaults } from "./defaults.ts";
import { setLocal, withSettings } from "./set-local.ts";

const withinMs = 5_000;

interface Inspecting {
  readonly connector: Connector;
  readonly session: Session;
  readonly request: InspectionRequest;
}

/** `inspect` sees names and literals as the statements will. */
export async function inspectInSession(
  { connector, session, request }: Inspecting,
  inspect: (session: Session) => Promise<SqlInspection | Refusal>,
): Promise<SqlInspection | Refusal> {
  if (request.session === undefined) return inspect(session);
  const found = await findSession(connector, session, request);
  if (isRefusal(found)) return found;
  const planned = { ...request.session, ...found };
  const settings = request.login === "write" ? writeSettings(planned) : sessionSettings(planned);
  const inspection = await inspect(withSettings(session, settings));
  return isRefusal(inspection) ? inspection : { ...inspection, session: found };
}

async function findSession(
  connector: Connector,
  session: Session,
  { login, statements, session: wanted = {} }: Pick<InspectionRequest, "login" | "statements" | "session">,
): Promise<FoundSession | Refusal> {
  const found = await findDefaults(connector, session, { login, timeZone: wanted.timeZone });
  if (isRefusal(found)) return found;
  await beginReadOnly(session, withinMs);
  const { userSchema, searchPath } = await findUserSchema(session, connector.entry.owner);
  const chosen = { ...found, defaults: { ...found.defaults, ...searchPath } };
  const rejected = await checkSettings(session, sessionSettings({ ...wanted, ...chosen }));
  if (rejected !== null) return rejected;
  const { role, schemas } = await readRole(session);
  const rights = await findDdlRights(session, statements);
  const unfit = wanted.owner === undefined ? null : await checkOwner(session, wanted.owner, { role, schemas });
  await session.query("ROLLBACK");
  return unfit ?? { ...chosen, ...rights, role, schemas, userSchema };
}

const userSchemaQuery = `SELECT pg_catalog.current_setting('search_path'), current_user, pg_catalog.quote_ident($1),
  pg_catalog.to_regnamespace(pg_catalog.quote_ident(current_user)), pg_catalog.to_regnamespace(pg_catalog.quote_ident($1))`;

/** `"$user"` stands for the owner in every statement. Otherwise one name would be one table to DDL, and another to a write. */
async function findUserSchema(session: Session, owner: string | undefined) {
  const { rows } = await session.query(userSchemaQuery, { values: [owner ?? null] });
  const [path, role, quotedOwner, ofLogin, ofOwner] = rows[0] ?? [];
  const differs = quotedOwner && (ofLogin || ofOwner) && path?.includes("$user");
  const searchPath: SqlSettings =
    differs && path ? { search_path: path.replace(/"?\$user"?/g, () => quotedOwner) } : {};
  return { userSchema: (owner === undefined ? ofLogin && role : ofOwner && owner) ?? null, searchPath };
}

const roleQuery = `SELECT current_user, pg_catalog.array_to_json(pg_catalog.current_schemas(true)),
  pg_catalog.current_setting('is_superuser')`;

async function readRole(session: Session) {
  const [role, path, isSuperuser] = (await session.query(roleQuery)).rows[0] ?? [];
  const schemas = listAt(tryJson(path ?? "")).map(String);
  return {
    role: role ?? "",
    schemas: schemas.filter((schema) => !schema.startsWith("pg_temp")),
    isSuperuser: isSuperuser !== "off",
  };
}

async function checkSettings(session: Session, settings: SqlSettings): Promise<Refusal | null> {
  for (const [name, value] of Object.entries(settings))
    if (!(await trySet(session, name, value)))
      return refuse("sql-invalid", `The server refuses this value for the setting ${name}.`, "Check its spelling.");
  return null;
}

async function checkOwner(session: Session, owner: string, login: Pick<FoundSession, "role" | "schemas">) {
  const unfit = (why: string, hint: string) => refuse("target-refuses", `DDL can't run as ${owner}: ${why}.`, hint);
  if (!(await trySet(session, "role", owner)))
    return unfit(`there is no such role, or ${login.role} is not its member`, "Admin: run countersign doctor");
  const { schemas, isSuperuser } = await readRole(session);
  if (isSuperuser) return unfit("it is a superuser, as whom the bot runs no SQL", "Admin: name another “owner”.");
  if (JSON.stringify(schemas) === JSON.stringify(login.schemas)) return null;
  return unfit(
    `it sees other schemas than ${login.role}, so the card could name the wrong table`,
    "Admin: grant both roles USAGE on the schemas of search_path.",
  );
}

async function trySet(session: Session, name: string, value: string): Promise<boolean> {
  try {
    await setLocal(session, { [name]: value });
    return true;
  } catch (error) {
    if (error instanceof QueryError && /^(22|42|55)/.test(error.sqlState ?? "")) return false;
    throw error;
  }
}
