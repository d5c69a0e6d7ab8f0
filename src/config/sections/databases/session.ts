// Defines the keys of a database that shape the session of its SQL: the time zone, the owner and the settings.

import * as s from "../../../core/config/settings.ts";
import type { Json } from "../../../core/json/json.ts";
import { checkThatText } from "../../checks.ts";

/** The server reads `+02` and `UTC+2` with opposite signs, so only names are taken. */
function isZoneName(text: string): boolean {
  try {
    return /^(UTC|[a-z]+\/.+)$/i.test(text) && Boolean(new Intl.DateTimeFormat("en", { timeZone: text }));
  } catch {
    return false;
  }
}

/** Of PostgreSQL's own settings, only these can be listed, so a new version can't add one that lifts a guard. */
const tuning: readonly RegExp[] = [
  /^((maintenance_)?work_mem|hash_mem_multiplier|effective_cache_size|(effective|maintenance)_io_concurrency)$/,
  /^(enable_\w+|\w+_cost|max_parallel_\w+|(from|join)_collapse_limit|default_statistics_target)$/,
  /^default_(tablespace|table_access_method|toast_compression|text_search_config)$/,
];
/** These extensions log statements, or limit what a login may do. */
const guardingExtension = /^(pgaudit|auto_explain|pg_stat_statements|safeupdate|set_user|anon)\./;

function checkSetting(written: Json): readonly s.Problem[] {
  const name = String(written).toLowerCase();
  const isCustom = /^[a-z_]\w*(\.[a-z_]\w*)+$/.test(name) && !guardingExtension.test(name);
  if (isCustom || tuning.some((pattern) => pattern.test(name))) return [];
  const allowed = "List your application's settings, such as app.tenant, or those for tuning, such as work_mem.";
  return [{ path: [], message: `“${written}” can't be listed, since a guard may rest on it. ${allowed}` }];
}

export const sessionKeys = {
  timeZone: s.text("The time zone of reads and writes. Default: the database's own.", {
    examples: ["America/New_York"],
    check: checkThatText(isZoneName, "is not the name of a time zone, such as Europe/Berlin or UTC."),
  }),
  owner: s.text("The role as which DDL runs, and which owns what it creates. The writing login must be its member.", {
    examples: ["shop_app"],
    // To the server, the role `none` is the login itself.
    check: checkThatText((text) => text !== "none" && /^\P{C}{1,63}$/u.test(text), "is not the name of a role."),
  }),
  allowAsOwner: s.flag(
    "Lets `sql --as-owner` run a script as `owner`, whom hidden columns and row security don't bind. Default: false.",
  ),
  settings: s.names("The settings that SQL may change with `SET`: the application's own, and those for tuning.", {
    examples: ["app.tenant"],
    check: (written) => [written].flat().flatMap(checkSetting),
  }),
};
