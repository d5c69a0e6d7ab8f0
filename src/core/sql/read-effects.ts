// Says what a read may have left behind.

import { isDefinerRead, type SqlInput } from "../records/sql.ts";

/** Such a function can end a session or write to another server, and no rollback undoes that. */
export const formatReadEffects = (input: Partial<SqlInput> | null | undefined): string =>
  isDefinerRead(input ?? {}) ? "What its functions did outside the transaction stays." : "Nothing was changed.";
