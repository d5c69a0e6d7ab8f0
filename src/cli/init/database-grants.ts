// Asks for a database's hidden columns and for the role of its DDL, and adds them to an entry that exists.

import type { Config } from "../../core/config/config.ts";
import { type LoginKind, loginKinds } from "../../core/config/databases.ts";
import { parseHiddenColumn } from "../../core/sql/hidden-columns.ts";
import { UsageError } from "../args.ts";
import { checkLine } from "./answers.ts";
import { type Grants, grantsSql } from "./database-grants-sql.ts";
import type { Draft } from "./draft.ts";
import type { Questions } from "./questions.ts";

/** A quoted name may hold a comma. */
const splitColumns = (text: string): readonly string[] =>
  text === "none" ? [] : (text.match(/(?:"[^"]*"|[^,])+/g) ?? []).map((item) => item.trim());

export async function askGrants(
  questions: Questions,
  kinds: readonly LoginKind[],
  before: Grants = {},
): Promise<Grants> {
  if (kinds.every((kind) => kind === "monitor")) return {};
  const hiddenColumns = splitColumns(
    await questions.text({
      flag: "hidden-columns",
      message: "Which columns do you want to hide? [SCHEMA.]TABLE.COLUMN, with commas; or none",
      initial: "none",
      check: (answer) => (splitColumns(answer).every(parseHiddenColumn) ? null : "Write [SCHEMA.]TABLE.COLUMN."),
    }),
  );
  const message = "As which role should approved DDL run? The tables' owner; or none, to leave that as it is";
  const owner = kinds.includes("write")
    ? await questions.text({ flag: "ddl-owner", message, initial: "none", check: checkLine })
    : "none";
  const grants = { ...(hiddenColumns.length > 0 && { hiddenColumns }), ...(owner !== "none" && { owner }) };
  const hasOwner = (grants.owner ?? before.owner) !== undefined;
  return hasOwner ? { ...grants, ...(await askAllowAsOwner(questions, before)) } : grants;
}

/** Empty if it stays as it is. */
async function askAllowAsOwner(questions: Questions, { allowAsOwner: before = false }: Grants): Promise<Grants> {
  const choices = [
    { value: "off", label: "No" },
    { value: "on", label: "Yes", hint: "for migrations; hidden columns and row security don't bind that role" },
  ];
  const question = { flag: "allow-as-owner", message: "May an approved script run as that role, with --as-owner?" };

  const allowAsOwner = (await questions.select(question, choices, before ? "on" : "off")) === "on";
  return allowAsOwner === before ? {} : { allowAsOwner };
}

export function noteDdlRule(draft: Draft, { owner }: Grants): void {
  if (owner !== undefined)
    draft.manualSteps.push("DDL needs a rule with “sql: ddl”, which init does not add: docs/use/sql.md#rules-for-sql");
}

/** Returns a function that prints the SQL, also for what the entry had before. */
export async function addDatabaseGrants(
  questions: Questions,
  draft: Draft,
  { databases }: Config,
): Promise<() => void> {
  if (databases.length === 0) throw new UsageError("There is no database yet. Run init --add database.");
  const name = await questions.select(
    { flag: "name", message: "Which database?" },
    databases.map(({ name: value }) => ({ value, label: value })),
    databases.length === 1 ? databases[0]?.name : undefined,
  );
  const entry = databases.find((one) => one.name === name);
  const path = draft.config.find(["databases"], name);
  if (entry === undefined || path === null) throw new UsageError(`${draft.config.file} has no database ${name}.`);
  const added = await askGrants(
    questions,
    loginKinds.filter((kind) => entry.logins[kind] !== undefined),
    entry,
  );
  for (const column of added.hiddenColumns ?? []) draft.config.addOnce([...path, "hiddenColumns"], column);
  if (added.owner !== undefined) draft.config.set([...path, "owner"], added.owner);
  if (added.allowAsOwner !== undefined) draft.config.set([...path, "allowAsOwner"], added.allowAsOwner);
  const hiddenColumns = [...new Set([entry, added].flatMap((one) => one.hiddenColumns ?? []))];
  const sections = grantsSql({ ...entry, ...added, hiddenColumns });
  if (sections.length === 0)
    throw new UsageError(`Database ${name} needs no further grants. Give --hidden-columns or --ddl-owner.`);
  draft.addsDatabase = true;
  noteDdlRule(draft, added);
  draft.manualSteps.push(`Run the SQL above in the database ${name}, as its admin. Then run doctor --unapproved.`);
  return () => questions.print(["\nBEGIN;", ...sections, "COMMIT;"].join("\n\n"));
}
