// Decides whether the DO blocks of a request run as the owner, and offers that for a block that holds DDL.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import { type Refusal, refuse } from "../../../../core/refusal.ts";
import type { SqlInput } from "../../../../core/sql/input.ts";
import type { FoundSession } from "../../../../core/sql/inspection.ts";
import { isBlock } from "../../../../core/sql/session.ts";
import type { SqlStatement } from "../../../../core/sql/statements.ts";
import { refuseWith } from "../limits.ts";

export function checkAsOwner(
  { asOwner }: { readonly asOwner?: boolean | undefined },
  entry: DatabaseEntry,
  statements: readonly SqlStatement[],
): Refusal | null {
  if (!asOwner) return null;
  if (!statements.some(isBlock))
    return refuseWith({ asOwner: null }, "Only a DO block can be run as the owner, and this SQL has none.", "");
  if (entry.allowAsOwner && entry.owner !== undefined) return null;

  const message = `Database ${entry.name} does not let DO blocks run as its owner.`;
  return { ...refuse("sql-refused", message, formatAdminHint(entry)), byOthers: true };
}

function formatAdminHint({ owner }: DatabaseEntry): string {
  const keys = owner === undefined ? "“owner” and “allowAsOwner: true”" : "“allowAsOwner: true”";
  return `Send its statements without DO. Admin: for --as-owner, set ${keys} in the database's entry.`;
}

interface NewRequest {
  readonly entry: DatabaseEntry;
  readonly input: SqlInput;
  readonly statements: readonly SqlStatement[];
  readonly session: FoundSession | undefined;
}

/**
 * Without the flag, such a block fails after its approval, or its conditions find nothing to do.
 * Where the flag can't simply be added, a block is refused only if it has no other way to the rights that it needs.
 */
export function checkBlockDdl({ entry, input, statements, session }: NewRequest): Refusal | null {
  const blocks = statements.filter(({ blockDdl }) => blockDdl !== undefined);
  const [first] = blocks;
  if (first === undefined || input.asOwner) return null;

  if (entry.allowAsOwner && input.name === undefined)
    return refuseWith({ asOwner: "" }, formatBlock(first), `Add --as-owner to run it as ${entry.owner}.`);

  const powerless = blocks.find(({ blockDdl }) => session?.lacksDdlRights && !blockDdl?.takesRole);
  if (powerless === undefined) return null;

  const hint =
    input.name === undefined
      ? formatAdminHint(entry)
      : `Admin: set “asOwner: true” in ${input.name}. That needs “allowAsOwner: true” in the database's entry.`;
  return { ...refuse("sql-refused", formatBlock(powerless), hint), byOthers: true };
}

const formatBlock = ({ line }: SqlStatement): string =>
  `The DO block at line ${line} holds DDL, but would run as the bot's login and not as the tables' owner.`;
