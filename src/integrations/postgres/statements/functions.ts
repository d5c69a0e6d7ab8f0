// Sorts the functions of PostgreSQL and its bundled extensions that do more than return a value.
// The schema is ignored, since an extension can be installed in any.

import { type Reason, reasons } from "./reasons.ts";

/** A name that ends in `*` stands for all that start like it. */
const refused: readonly (readonly [Reason, string])[] = [
  [reasons.setting, "set_config"],
  [reasons.session, "setseed set_limit postgres_fdw_disconnect*"],
  [reasons.notify, "pg_notify"],
  [reasons.cursor, "cursor_to_xml cursor_to_xmlschema"],
  [reasons.sessionLock, "pg_advisory_lock* pg_try_advisory_lock* pg_advisory_unlock*"],
  [reasons.signal, "pg_terminate_backend pg_cancel_backend"],
  [reasons.files, "pg_read_file* pg_read_binary_file pg_stat_file pg_ls_* lo_import lo_export"],
  [reasons.files, "pg_file_* pg_logdir_ls autoprewarm_dump_now"],
  [reasons.server, "pg_reload_conf pg_rotate_logfile* pg_logfile_rotate pg_log_backend_memory_contexts"],
  [reasons.server, "heap_force_kill heap_force_freeze pg_truncate_visibility_map pg_buffercache_evict*"],
  [reasons.server, "autoprewarm_start_worker binary_upgrade_* pg_nextoid pg_stop_making_pinned_objects"],
  [reasons.replication, "pg_backup_start pg_backup_stop pg_start_backup pg_stop_backup pg_create_restore_point"],
  [reasons.replication, "pg_promote pg_switch_wal pg_wal_replay_* pg_log_standby_snapshot pg_export_snapshot"],
  [reasons.replication, "pg_create_logical_* pg_create_physical_* pg_copy_logical_* pg_copy_physical_* pg_logical_*"],
  [reasons.replication, "pg_drop_replication_slot pg_sync_replication_slots pg_replication_slot_advance"],
  [reasons.replication, "pg_replication_origin_*"],
  [reasons.statistics, "pg_stat_reset* pg_stat_statements_reset pg_stat_force_next_flush"],
  [reasons.otherConnection, "dblink dblink_exec dblink_connect dblink_connect_u dblink_disconnect dblink_open"],
  [reasons.otherConnection, "dblink_fetch dblink_close dblink_send_query dblink_get_result dblink_cancel_query"],
  [reasons.runsText, "query_to_xml* ts_stat ts_rewrite connectby xpath_table"],
  [reasons.runsText, "crosstab crosstab2 crosstab3 crosstab4"],
];

const names = refused.flatMap(([reason, list]) => list.split(" ").map((name) => ({ name, reason })));
const exact = new Map(names.map(({ name, reason }) => [name, reason]));
const prefixes = names.flatMap(({ name, reason }) =>
  name.endsWith("*") ? [{ start: name.slice(0, -1), reason }] : [],
);

export function refusedFunction(name: string, argumentCount: number): Reason | null {
  // Only the form with two arguments takes a query.
  if (name === "ts_rewrite" && argumentCount === 3) return null;
  return exact.get(name) ?? prefixes.find(({ start }) => name.startsWith(start))?.reason ?? null;
}

/** They change sequences, large objects, indexes or catalogs, where no changed row is counted. */
const uncountedWriters: ReadonlySet<string> = new Set([
  ...["nextval", "setval"],
  ...["lo_creat", "lo_create", "lo_from_bytea", "lo_put", "lowrite", "lo_truncate", "lo_truncate64", "lo_unlink"],
  ...["brin_summarize_new_values", "brin_summarize_range", "brin_desummarize_range", "gin_clean_pending_list"],
  ...["pg_restore_relation_stats", "pg_clear_relation_stats", "pg_restore_attribute_stats", "pg_clear_attribute_stats"],
  ...["pg_import_system_collations", "pg_extension_config_dump"],
]);

export const writesUncounted = (name: string): boolean => uncountedWriters.has(name);

/** They change nothing, but make the application wait, as SELECT FOR UPDATE does. */
export const takesLock = (name: string): boolean =>
  name.startsWith("pg_advisory_xact_lock") || name.startsWith("pg_try_advisory_xact_lock");
