// Lists the catalogs that are compared: which object each row describes, and which of its aspects.

export interface Source {
  readonly catalog: string;
  /** SQL for the object's catalog, id and column, from the row `c`. */
  readonly address: string;
  /** The object exists as long as this row does. */
  readonly isObject: boolean;
  /** SQL for the value of each aspect, from the row `c` and its JSON `j`. */
  readonly aspects: Readonly<Record<string, string>>;
  readonly where?: string;
}

/** They follow from other rows, or hold statistics. */
export const bookkeeping: readonly string[] = ["pg_shdepend", "pg_init_privs", "pg_statistic", "pg_statistic_ext_data"];

const at = (catalog: string, id: string, column = "0"): string => `'${catalog}'::regclass::oid, ${id}, ${column}::int`;
const without = (columns: readonly string[]): string => `j - '{${columns.join()}}'::text[]`;

interface ObjectOptions extends Partial<Pick<Source, "address" | "aspects" | "where">> {
  /** Columns that are no part of the definition. */
  readonly except?: readonly string[];
  /** For `acldefault`. A first GRANT or REVOKE writes the default rights down, even if it changes none. */
  readonly aclKind?: string;
}

/** A catalog's columns share a prefix, as in `relname` and `relowner`. */
function object(catalog: string, prefix: string, options: ObjectOptions = {}): Source {
  const { except = [], aclKind, aspects, ...rest } = options;
  const named = ["name", "namespace", "owner", "acl"].map((suffix) => prefix + suffix);
  const rights = `coalesce(${prefix}acl, acldefault((${aclKind})::"char", ${prefix}owner))`;
  // The owner's own rights move to a new owner, which is no change of grants.
  const right = `(nullif(grantee, ${prefix}owner), nullif(grantor, ${prefix}owner), privilege_type, is_grantable)`;
  const sortedRights = `ARRAY(SELECT ${right}::text FROM aclexplode(${rights}) ORDER BY 1)`;
  return {
    catalog,
    address: at(catalog, "c.oid"),
    isObject: true,
    aspects: {
      name: `j->'${prefix}name'`,
      schema: `j->'${prefix}namespace'`,
      owner: `j->'${prefix}owner'`,
      grants: aclKind === undefined ? `j->>'${prefix}acl'` : sortedRights,
      definition: without([...named, ...except]),
      ...aspects,
    },
    ...rest,
  };
}

function part(catalog: string, address: string, aspects: Source["aspects"]): Source {
  return { catalog, address, isObject: false, aspects };
}

const relationStatistics = ["relpages", "reltuples", "relallvisible", "relallfrozen", "relfrozenxid", "relminmxid"];
const relationHints = ["relhasindex", "relhastriggers", "relhasrules", "relhassubclass", "relnatts", "relchecks"];
const relationAspects = ["relfilenode", "reltoastrelid", "relrowsecurity", "relforcerowsecurity"];
const columnAspects = ["atttypid", "atttypmod", "attlen", "attbyval", "attalign", "attnotnull"];
const toastOwner = "(SELECT min(refobjid) FROM pg_depend WHERE (classid, objid) = (c.tableoid, c.oid))";
/** All other dependencies follow from a definition. */
const isOwnedByOrInExtension = `(deptype IN ('e', 'x') OR (deptype = 'a' AND classid = 'pg_class'::regclass
  AND (SELECT relkind FROM pg_class WHERE oid = objid) = 'S'))`;

export const sources: readonly Source[] = [
  object("pg_namespace", "nsp", { aclKind: "'n'", where: "nspname !~ '^pg_(toast_)?temp_'" }),
  object("pg_class", "rel", {
    aclKind: "CASE relkind WHEN 'S' THEN 's' ELSE 'r' END",
    except: [...relationStatistics, ...relationHints, ...relationAspects],
    aspects: { "row security": "(relrowsecurity, relforcerowsecurity)", storage: "relfilenode" },
  }),
  { ...part("pg_class", at("pg_class", toastOwner), { options: "reloptions" }), where: "relkind = 't'" },
  object("pg_attribute", "att", {
    address: at("pg_class", "attrelid", "attnum"),
    where: "attnum > 0 AND NOT attisdropped",
    except: [...columnAspects, "atthasdef", "atthasmissing", "attmissingval"],
    aspects: { type: "(atttypid, atttypmod)", "NOT NULL": "attnotnull" },
  }),
  part("pg_attrdef", at("pg_class", "adrelid", "adnum"), { default: "adbin" }),
  part("pg_index", at("pg_class", "indexrelid"), { definition: without(["indcheckxmin"]) }),
  part("pg_sequence", at("pg_class", "seqrelid"), { definition: "j" }),
  part("pg_inherits", at("pg_class", "inhrelid"), { parent: "j" }),
  part("pg_partitioned_table", at("pg_class", "partrelid"), { partitions: "j" }),
  part("pg_foreign_table", at("pg_class", "ftrelid"), { options: "j" }),
  { ...part("pg_rewrite", at("pg_class", "ev_class"), { query: "ev_action" }), where: "rulename = '_RETURN'" },
  object("pg_rewrite", "rule", { where: "rulename <> '_RETURN'" }),
  object("pg_constraint", "con", { except: ["convalidated"], aspects: { validation: "convalidated" } }),
  object("pg_trigger", "tg", { except: ["tgenabled"], aspects: { "enabled or disabled": "tgenabled" } }),
  object("pg_policy", "pol"),
  object("pg_proc", "pro", { aclKind: "'f'" }),
  part("pg_aggregate", at("pg_proc", "aggfnoid::oid"), { definition: "j" }),
  object("pg_type", "typ", { aclKind: "'T'" }),
  part("pg_enum", at("pg_type", "enumtypid"), { values: "j" }),
  part("pg_range", at("pg_type", "rngtypid"), { definition: "j" }),
  part("pg_description", "classoid, objoid, objsubid", { comment: "description" }),
  part("pg_shdescription", "classoid, objoid, 0", { comment: "description" }),
  { ...part("pg_depend", "classid, objid, objsubid", { "belongs to": "j" }), where: isOwnedByOrInExtension },
  object("pg_default_acl", "defacl"),
  object("pg_extension", "ext"),
  object("pg_statistic_ext", "stx"),
  object("pg_collation", "coll"),
  object("pg_cast", "cast"),
  object("pg_operator", "opr"),
  object("pg_publication", "pub"),
  object("pg_publication_rel", "pr"),
  object("pg_foreign_server", "srv"),
];
