// Finds what goes with dropped objects. It follows findDependentObjects in dependency.c.

import { formatList } from "../../../../core/text/format-list.ts";
import type { Session } from "../../port.ts";
import { select } from "../catalog.ts";
import { addLock, type Failure, type Script } from "./script.ts";

/** An object, and one way in which it is reached. Keys are as from `objectKey`. */
interface Dependent {
  readonly key: string;
  readonly via: string;
  /** `pg_depend.deptype`, or `root`, or `whole` for the object of which `via` is a part. */
  readonly how: string;
  readonly type: string;
  /** Null if there is no such object. */
  readonly identity: string | null;
  /** The table or view that it is, or belongs to, and the table of which that is a partition. */
  readonly table: string | null;
  readonly parent: string | null;
}

const dependentsQuery = `
WITH RECURSIVE reached (catalog, id, sub, via, how) AS (
  SELECT split_part(key, ' ', 1)::regclass::oid, split_part(key, ' ', 2)::oid, split_part(key, ' ', 3)::int, '', 'root'
  FROM unnest($1::text[]) key
  UNION SELECT next.catalog, next.id, next.sub, concat_ws(' ', r.catalog::regclass, r.id, r.sub), next.how
  FROM reached r, LATERAL (
    SELECT classid, objid, objsubid, deptype::text FROM pg_depend
      WHERE (refclassid, refobjid) = (r.catalog, r.id) AND r.sub IN (0, refobjsubid)
    UNION ALL SELECT refclassid, refobjid, refobjsubid, 'whole' FROM pg_depend
      WHERE (classid, objid, objsubid) = (r.catalog, r.id, r.sub) AND deptype IN ('i', 'e')
  ) next (catalog, id, sub, how)
  WHERE NOT ARRAY[concat_ws(' ', next.catalog::regclass, next.id, next.sub),
    concat_ws(' ', next.catalog::regclass, next.id, 0)] && $2::text[])
SELECT concat_ws(' ', catalog::regclass, id, sub) AS key, via, how, o.identity, c.oid::regclass::text AS "table",
  CASE WHEN o.type = 'table constraint' AND (SELECT contype FROM pg_constraint WHERE oid = id) = 'f'
    THEN 'foreign key' ELSE regexp_replace(o.type, '^table ', '') END AS type,
  (SELECT inhparent::regclass::text FROM pg_inherits WHERE inhrelid = c.oid AND c.relispartition) AS parent
FROM reached CROSS JOIN pg_identify_object(catalog, id, sub) o
LEFT JOIN pg_class c ON relkind IN ('r', 'p', 'v', 'm', 'f') AND c.oid = CASE catalog::regclass::text
  WHEN 'pg_class' THEN coalesce((SELECT indrelid FROM pg_index WHERE indexrelid = id), id)
  WHEN 'pg_constraint' THEN (SELECT conrelid FROM pg_constraint WHERE oid = id)
  WHEN 'pg_trigger' THEN (SELECT tgrelid FROM pg_trigger WHERE oid = id)
  WHEN 'pg_rewrite' THEN (SELECT ev_class FROM pg_rewrite WHERE oid = id)
  WHEN 'pg_policy' THEN (SELECT polrelid FROM pg_policy WHERE oid = id)
  WHEN 'pg_attrdef' THEN (SELECT adrelid FROM pg_attrdef WHERE oid = id) END`;

const readDependents = ({ session, dropped }: Script, keys: readonly string[]) =>
  select<Dependent>(session, dependentsQuery, keys, dropped);

const format = ({ type, identity }: Dependent): string => `${type} ${identity}`;
const formatSome = (names: readonly string[]): string => formatList([...new Set(names)].toSorted(), 6);

/** Notes what is dropped, lost and locked. */
export async function dropObjects(
  script: Script,
  keys: readonly string[],
  behavior: string | undefined,
): Promise<Failure | null> {
  const { found, dropped, unsure } = script;
  found.namedDrops.push(...keys);
  const all = await readDependents(script, keys);
  for (const { key } of all) dropped.add(key);
  const extra = listCascaded(all);
  if (behavior === "DROP_CASCADE") {
    found.cascade.push(...extra.map(format));
    found.lostData.push(...extra.filter(({ type }) => /^(table|column|materialized view)$/.test(type)).map(format));
  }
  // Without CASCADE it goes through only if the script has freed them, and then they stay.
  const gone = behavior === "DROP_CASCADE" ? all : listAutomatic(all);
  const goneKeys = new Set(gone.map(({ key }) => key));
  for (const { key } of all) if (!goneKeys.has(key)) dropped.delete(key);
  addLocks(script, gone);
  if (unsure.has("dependents")) return null;
  const whole = extra.find(({ how, via }) => how === "whole" && keys.includes(via));
  if (whole !== undefined) return { why: `${format(whole)} needs what it drops`, hint: "It can't be dropped alone." };
  if (behavior === "DROP_CASCADE" || extra.length === 0) return null;
  return {
    why: `what it drops is used by ${formatSome(extra.map(format))}`,
    hint: "Drop or change those first, or add CASCADE to drop them too.",
  };
}

/** What goes with these objects only because of CASCADE. Each name is as in a preview. */
export async function readCascaded(
  session: Session,
  keys: readonly string[],
): Promise<readonly { readonly key: string; readonly name: string }[]> {
  const all = await select<Dependent>(session, dependentsQuery, keys, []);
  return listCascaded(all).map((dependent) => ({ key: dependent.key, name: format(dependent) }));
}

/** Of those that exist, as in a preview. */
export async function readNames(session: Session, keys: readonly string[]): Promise<readonly string[]> {
  const all = await select<Dependent>(session, dependentsQuery, keys, []);
  return all.filter(({ how, identity }) => how === "root" && identity !== null).map(format);
}

const isAutomatic = ({ how }: Dependent): boolean => how !== "n" && how !== "whole";

/** Those that the server names after “drop cascades to”, without the copies on partitions. */
function listCascaded(all: readonly Dependent[]): readonly Dependent[] {
  const keys = new Set(all.map(({ key }) => key));
  const automatic = new Set(all.filter(isAutomatic).map(({ key }) => key));
  const tables = new Set(all.map(({ table }) => table));
  const isInDroppedTable = ({ key }: Dependent) => !key.endsWith(" 0") && keys.has(key.replace(/\d+$/, "0"));
  const isCopy = ({ type, parent }: Dependent) =>
    /^(column|default value|constraint)$/.test(type) && parent !== null && tables.has(parent);
  return all.filter((one) => !automatic.has(one.key) && !isInDroppedTable(one) && !isCopy(one));
}

function listAutomatic(all: readonly Dependent[]): readonly Dependent[] {
  const byVia = Map.groupBy(all.filter(isAutomatic), ({ via }) => via);
  const reached = new Set(byVia.get(""));
  for (const { key } of reached) for (const next of byVia.get(key) ?? []) reached.add(next);
  return [...reached];
}

/** A partition goes by its table's name where both stop, so that a new one voids no approval. */
function addLocks(script: Script, gone: readonly Dependent[]): void {
  const tables = new Set(gone.map(({ table }) => table));
  for (const { table, parent, type } of gone) {
    if (table === null || (parent !== null && tables.has(parent))) continue;
    addLock(script, table, "ACCESS EXCLUSIVE");
    if (parent !== null && type.endsWith("table")) addLock(script, parent, "ACCESS EXCLUSIVE");
  }
}

/** The server changes the type of no column that a view, rule, trigger or policy uses. */
export async function checkColumnIsFree(script: Script, key: string): Promise<Failure | null> {
  if (script.unsure.has("dependents")) return null;
  const users = (await readDependents(script, [key]))
    .filter(({ via, type }) => via === key && /^(rule|trigger|policy)$/.test(type))
    .map((user) => (user.identity?.startsWith('"_RETURN"') ? `view ${user.table}` : format(user)));
  if (users.length === 0) return null;
  return {
    why: `the column is used by ${formatSome(users)}`,
    hint: "In one script, drop those, change the type, and create them again.",
  };
}
