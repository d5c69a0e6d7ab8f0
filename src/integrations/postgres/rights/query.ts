// The statement that lists what a login may do, itself or as any role that it can become.

/** The clouds give these to the owner of a server, in place of a superuser. */
const cloudAdmins = "'rds_superuser', 'cloudsqlsuperuser', 'alloydbsuperuser', 'azure_pg_admin', 'neon_superuser'";

/** PostgreSQL's manual warns that each of these can be used to gain a superuser's access. */
const serverRoles = "'pg_read_server_files', 'pg_write_server_files', 'pg_execute_server_program'";
const fileFunctions = "^(pg_read_(binary_)?file|lo_(im|ex)port|pg_file_(write|rename|unlink))$";

/** A read-only transaction stops only some of these. */
const changingRoles =
  "'pg_write_all_data', 'pg_signal_backend', 'pg_checkpoint', 'pg_maintain', 'pg_create_subscription'";
const controlFunctions =
  "^pg_(reload_conf|promote|switch_wal|create_restore_point|wal_replay_(pause|resume)|backup_start|start_backup|stat_reset.*|stat_statements_reset)$";

/** PostgreSQL 15 added this catalog. */
const alterSystem = `UNION SELECT 'admin', 'ALTER SYSTEM on ' || parname FROM pg_parameter_acl, aclexplode(paracl)
  WHERE privilege_type = 'ALTER SYSTEM' AND (grantee = 0 OR grantee IN (SELECT oid FROM mine))`;

/**
 * Each row has a kind, the number of its names, and one of the first fifty. `MEMBER` also holds for roles that need
 * `SET ROLE`, and the functions `has_…_privilege` count PUBLIC. It needs `search_path = pg_catalog`.
 */
export const rightsQuery = (version: number): string => `
WITH mine AS MATERIALIZED (SELECT * FROM pg_roles WHERE pg_has_role(session_user, oid, 'MEMBER')),
relations AS MATERIALIZED (
  SELECT c.oid, c.oid::regclass::text AS name, relkind, nspname,
    nspname IN ('pg_catalog', 'information_schema') AS is_system
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'),
writable AS (
  SELECT * FROM relations r WHERE relkind <> 'S' AND EXISTS (SELECT FROM mine
    WHERE has_table_privilege(mine.oid, r.oid, 'DELETE, TRUNCATE, TRIGGER')
      OR has_any_column_privilege(mine.oid, r.oid, 'INSERT, UPDATE'))),
callable AS (
  SELECT p.oid::regprocedure::text AS name, proname, prosecdef, probin, lanname IN ('internal', 'c') AS is_compiled
  FROM pg_proc p JOIN pg_language l ON l.oid = prolang
  WHERE (prosecdef OR proacl IS NOT NULL OR probin IS NOT NULL) AND prorettype NOT IN ('trigger'::regtype, 'event_trigger'::regtype)
    AND EXISTS (SELECT FROM mine WHERE has_function_privilege(mine.oid, p.oid, 'EXECUTE'))),
found (kind, name) AS (
  SELECT 'superuser'::text, rolname::text FROM mine WHERE rolsuper OR rolname IN (${cloudAdmins})
  UNION SELECT 'admin', rolname::text FROM mine WHERE rolname IN (${serverRoles})
  UNION SELECT 'admin', 'CREATEROLE' FROM mine WHERE rolcreaterole
  UNION SELECT 'admin', 'REPLICATION' FROM mine WHERE rolreplication
  UNION SELECT 'admin', 'EXECUTE on ' || proname FROM callable WHERE is_compiled AND proname ~ '${fileFunctions}'
  UNION SELECT 'admin', 'writes to ' || name FROM writable WHERE nspname = 'pg_catalog' AND relkind = 'r'
  ${version >= 150_000 ? alterSystem : ""}
  UNION SELECT 'writes', name FROM writable WHERE NOT is_system
  UNION SELECT 'sequences', name FROM relations r WHERE EXISTS (SELECT FROM mine
    WHERE CASE WHEN relkind = 'S' THEN has_sequence_privilege(mine.oid, r.oid, 'USAGE, UPDATE') END)
  UNION SELECT 'owns', pg_describe_object(classid, objid, 0) FROM pg_shdepend
    WHERE deptype = 'o' AND classid <> 'pg_default_acl'::regclass AND refobjid IN (SELECT oid FROM mine)
      AND dbid IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
  UNION SELECT 'creates', 'objects in schema ' || quote_ident(nspname) FROM pg_namespace n, mine
    WHERE nspname !~ '^pg_(toast_)?temp_' AND has_schema_privilege(mine.oid, n.oid, 'CREATE')
  UNION SELECT 'creates', 'schemas' FROM mine WHERE has_database_privilege(oid, current_database(), 'CREATE')
  UNION SELECT 'creates', 'databases' FROM mine WHERE rolcreatedb
  UNION SELECT 'controls', rolname::text FROM mine WHERE rolname IN (${changingRoles})
  UNION SELECT 'controls', 'EXECUTE on ' || proname FROM callable WHERE is_compiled AND proname ~ '${controlFunctions}'
  UNION SELECT 'definers', name FROM callable WHERE prosecdef
  UNION SELECT 'dblink', proname::text FROM callable WHERE probin ~ 'dblink'
  UNION SELECT 'reads', name FROM relations WHERE NOT is_system AND relkind <> 'S' AND has_any_column_privilege(oid, 'SELECT')
  UNION SELECT 'reads-passwords', 'pg_authid' FROM mine WHERE has_column_privilege(oid, 'pg_authid', 'rolpassword', 'SELECT')
  UNION SELECT 'monitors', rolname::text FROM mine
    WHERE rolname IN ('pg_read_all_stats', 'pg_signal_backend') AND pg_has_role(oid, 'USAGE'))
SELECT kind, total, name FROM (
  SELECT *, count(*) OVER (PARTITION BY kind) AS total, row_number() OVER (PARTITION BY kind ORDER BY name) AS place
  FROM found) AS ranked
WHERE place <= 50 ORDER BY kind, place`;
