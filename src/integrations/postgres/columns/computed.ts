// The SQL that finds the columns which a table computes from another: generated ones, and those that its triggers fill.
// Each query is about the column `h`, and gives names in the same table.

/** Before PostgreSQL 15, a generated column depends on its sources itself. A whole row is the attribute 0. */
const generated = `SELECT g.attname FROM pg_attribute g JOIN pg_attrdef d ON (adrelid, adnum) = (g.attrelid, g.attnum)
WHERE g.attrelid = h.id AND g.attgenerated <> '' AND (adbin::text LIKE '%:varattno 0 %' OR EXISTS (SELECT FROM pg_depend
  WHERE (refclassid, refobjid, refobjsubid) = ('pg_class'::regclass, h.id, h.attnum)
    AND (classid, objid, objsubid) IN (('pg_attrdef'::regclass, d.oid, 0), ('pg_class'::regclass, h.id, g.attnum))))`;

/** Only one that runs before each row can set its columns. A disabled one may have filled them earlier. */
const triggers = "pg_trigger t JOIN pg_proc p ON p.oid = tgfoid AND tgrelid = h.id AND tgtype & 3 = 3";

/** Its arguments are the vector, the configuration, and the texts. */
const searchVectors = String.raw`SELECT words[1]::name FROM ${triggers}, string_to_array(encode(tgargs, 'escape'), '\000') words
WHERE prosrc LIKE 'tsvector_update_trigger_by%' AND h.attname::text = ANY (words[2:])`;

const unquoted = (name: string): string =>
  `(CASE WHEN left(${name}, 1) = '"' THEN btrim(${name}, '"') ELSE lower(${name}) END)::name`;

/** Whether this code names the column, or a whole row. */
const usesColumn = (code: string): string => String.raw`EXISTS (SELECT
    FROM regexp_matches(${code}, '\m(?:new|old)\M(?:\s*\.\s*(\w+|"[^"]+"))?', 'gi') used
    WHERE used[1] IS NULL OR ${unquoted("used[1]")} = h.attname)`;

/** A variable may hold anything that the function reads. */
const assigned = String.raw`SELECT ${unquoted("name")} FROM ${triggers},
  regexp_replace(prosrc, '\x27[^\x27]*\x27|--[^\n]*|/\*(?:[^*]|\*+[^*/])*\*+/|\mreturn\s+(?:new|old)\M', ' ', 'gi') code,
  regexp_split_to_table(code, ';') statement, LATERAL (
    SELECT target[1], target[2] FROM regexp_matches(statement,
      '(?:^|\m(?:begin|then|else|loop)\M)\s*new\.(\w+|"[^"]+")\s*:?=(.*)', 'i') target
    UNION ALL SELECT target[1], regexp_replace(statement, '\minto\s+(?:strict\s+)?(?:new\.[\w"]+[\s,]*)+', '', 'i')
    FROM substring(statement FROM '(?i)\minto\s+(?:strict\s+)?((?:new\.[\w"]+[\s,]*)+)') list,
      regexp_matches(list, 'new\.(\w+|"[^"]+")', 'gi') target) assignment (name, expression)
WHERE ${usesColumn("expression")}
  OR (${usesColumn("code")}
    AND EXISTS (SELECT FROM regexp_matches(substring(code FROM '(?i)\mdeclare\M(.*?)\mbegin\M'), '(?:^|;)\s*(\w+)', 'g') variable
      WHERE expression ~* ('(?<![.\w])' || variable[1] || '\M')))`;

export const computedNames = [generated, searchVectors, assigned].join("\nUNION ALL ");
