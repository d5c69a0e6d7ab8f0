// Writes what stands in place of SQL on the card, in the plan and in the audit log of a request for saved rows.

import type { StoredRows } from "../../../../core/ports/outputs.ts";
import { countChanges } from "../../../../core/sql/saved-rows.ts";
import type { SqlSession } from "../../../../core/sql/session.ts";
import { visible } from "../../../../core/text/visible.ts";

const operations = ["inserted", "updated", "deleted"] as const;
const inverses = { inserted: "to delete", updated: "to set back", deleted: "to insert again" } as const;

export const formatUndo = (saved: StoredRows): string =>
  formatSummary(`Undo of ${saved.request}, from its saved rows`, saved, (operation) => inverses[operation]);

export const formatSavedRead = (saved: StoredRows): string =>
  formatSummary(`The rows before and after ${saved.request}`, saved, (operation) => operation);

/** All lines are comments, so that nothing could run them. */
function formatSummary(heading: string, saved: StoredRows, word: (operation: keyof typeof inverses) => string): string {
  const lines = saved.tables.map(countChanges).map((count) => {
    const parts = operations.filter((one) => count[one] > 0).map((one) => `${count[one]} ${word(one)}`);
    return `${parts.join(", ")} in ${count.table}`;
  });
  return [heading, ...lines, `Digest ${saved.digest.slice(0, 32)}`].map((line) => `-- ${visible(line)}`).join("\n");
}

/** An undo needs the settings of its write, such as the tenant. As statements, they pass the same checks again. */
export const formatSets = ({ settings = {} }: SqlSession): string =>
  Object.entries(settings)
    .map(([name, value]) => `SET LOCAL "${name.replaceAll('"', '""')}" = '${value.replaceAll("'", "''")}';\n`)
    .join("");
