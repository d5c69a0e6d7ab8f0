// Reads SQL with PostgreSQL's own parser, which is loaded at the first call.

import type { SqlParser } from "../../../core/sql/statements.ts";

export const sqlParser: SqlParser = {
  async readStatements(text, context) {
    const { readStatements } = await import("./read.ts");
    return readStatements(text, context);
  },
  async withoutValues(queryText) {
    const { withoutValues } = await import("./without-values.ts");
    return withoutValues(queryText);
  },
};
