// Warns of a DO block that ran as the login and changed nothing. Its conditions see less than the owner's would.

import type { DatabaseEntry } from "../../../core/config/databases.ts";
import { isBlock, type SqlSession } from "../../../core/sql/session.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import { formatList } from "../../../core/text/format-list.ts";
import { plural } from "../../../core/text/plural.ts";
import { type Counts, readCounts, subtractCounts } from "./count.ts";
import type { Transaction } from "./transaction.ts";

const maxLines = 5;

/** Call it before a statement, and the function that it returns after it. That says whether it was such a block. */
export async function watchBlock(
  transaction: Transaction,
  statement: SqlStatement | undefined,
  { asOwner }: SqlSession,
): Promise<() => Promise<boolean>> {
  if (statement === undefined || !isBlock(statement) || asOwner) return async () => false;

  const before = await count(transaction);
  return async () => subtractCounts(await count(transaction), before).size === 0;
}

/** The counts include the rows of the catalog, and so DDL. */
async function count(transaction: Transaction): Promise<Counts> {
  await transaction.useCatalog();
  return readCounts(transaction);
}

/** `lines` are where those blocks start. */
export function warnOfIdleBlocks(lines: readonly number[], { allowAsOwner }: DatabaseEntry): readonly string[] {
  if (lines.length === 0) return [];

  const where = `${plural(lines.length, "line")} ${formatList(lines.map(String), maxLines)}`;
  const sentences = [
    `Warning: the DO ${plural(lines.length, "block")} at ${where} changed no row and no definition.`,
    "The bot's login may see and do less than the tables' owner.",
  ];
  if (allowAsOwner) sentences.push("For the owner's rights, request it with --as-owner.");
  return [sentences.join(" ")];
}
