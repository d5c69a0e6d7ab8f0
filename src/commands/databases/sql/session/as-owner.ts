// Decides whether a request runs as the owner, and offers that for a block or a routine that holds DDL.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import { type Refusal, refuse } from "../../../../core/refusal.ts";
import type { SqlInput } from "../../../../core/sql/input.ts";
import type { FoundSession, SqlInspection } from "../../../../core/sql/inspection.ts";
import type { SqlStatement } from "../../../../core/sql/statements.ts";
import { visible } from "../../../../core/text/visible.ts";
import { refuseWith } from "../limits.ts";
import { needsNoTransaction } from "../maintenance.ts";

export function checkAsOwner(
  { asOwner, json }: { readonly asOwner?: boolean | undefined; readonly json?: boolean | undefined },
  entry: DatabaseEntry,
  statements: readonly SqlStatement[],
): Refusal | null {
  if (!asOwner) return null;
  if (!entry.allowAsOwner || entry.owner === undefined) {
    const message = `Database ${entry.name} does not let scripts run as its owner.`;
    return { ...refuse("sql-refused", message, formatAdminHint(entry)), byOthers: true };
  }

  const noRows = "A script that runs as the owner returns no rows";
  if (statements.every(({ kind, functions }) => kind === "read" && functions.length === 0))
    return refuseWith({ asOwner: null }, `${noRows}, and this SQL only reads.`, "");
  if (json) return refuseWith({ json: null }, `${noRows} for --json.`, "");
  if (statements.some(needsNoTransaction))
    return refuseWith({ asOwner: null }, `Maintenance runs as ${entry.owner} anyway.`, "");
  return null;
}

function formatAdminHint({ owner }: DatabaseEntry): string {
  const keys = owner === undefined ? "“owner” and “allowAsOwner: true”" : "“allowAsOwner: true”";
  return `Send its DDL as plain statements. Admin: for --as-owner, set ${keys} in the database's entry.`;
}

interface NewRequest {
  readonly entry: DatabaseEntry;
  readonly input: SqlInput;
  readonly statements: readonly SqlStatement[];
  readonly session: FoundSession | undefined;
  readonly ddlRoutine?: SqlInspection["ddlRoutine"] | undefined;
}

/**
 * Without the flag, such code fails after its approval, or its conditions find nothing to do.
 * Where the flag can't simply be added, code is refused only if it has no other way to the rights that it needs.
 */
export function checkBlockDdl({ entry, input, statements, session, ddlRoutine }: NewRequest): Refusal | null {
  if (input.asOwner) return null;
  const blocks = statements.filter(({ blockDdl }) => blockDdl !== undefined);
  const withoutRole = blocks.filter(({ blockDdl }) => !blockDdl?.takesRole).map(formatBlock);
  const routines = ddlRoutine === undefined ? [] : [formatRoutine(ddlRoutine)];
  const [powerless] = session?.lacksDdlRights ? [...withoutRole, ...routines] : [];

  const message = blocks.map(formatBlock)[0] ?? powerless;
  if (message !== undefined && entry.allowAsOwner && input.name === undefined)
    return refuseWith({ asOwner: "" }, message, `Add --as-owner to run it as ${entry.owner}.`);
  if (powerless === undefined) return null;

  const hint =
    input.name === undefined
      ? formatAdminHint(entry)
      : `Admin: set “asOwner: true” in ${input.name}. That needs “allowAsOwner: true” in the database's entry.`;
  return { ...refuse("sql-refused", powerless, hint), byOthers: true };
}

/** For a routine that is not refused, since the SQL may not be meant to reach its DDL. */
export function offerAsOwner(entry: DatabaseEntry, input: SqlInput, ddlRoutine: string | undefined): string | null {
  if (ddlRoutine === undefined || input.asOwner || entry.owner === undefined) return null;
  const offer = entry.allowAsOwner && input.name === undefined ? " If it should run its DDL, add --as-owner." : "";
  return formatRoutine(ddlRoutine) + offer;
}

const notAsOwner = "holds DDL, but would run as the bot's login and not as the tables' owner";

const formatBlock = ({ line }: SqlStatement): string => `The DO block at line ${line} ${notAsOwner}.`;
const formatRoutine = (name: string): string => `The routine ${visible(name)}() ${notAsOwner}.`;
