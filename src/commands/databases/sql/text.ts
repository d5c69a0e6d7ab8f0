// Defines the ways in which people give free SQL: after `--`, in a form, or as a file.

import { examplePart } from "../../../core/hint.ts";
import type { SqlInput } from "../../../core/records/sql.ts";
import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import { secretCertainty } from "../../../core/secrets/secret-names.ts";
import { hasCardNumber } from "../../../core/sql/secret-columns.ts";
import type { AttachedValue } from "../../../core/verbs/action.ts";
import { maxSqlFileLength } from "../../../core/verbs/command-checks.ts";
import type { Param } from "../../../core/verbs/params.ts";
import { readAttachedScript, readScript, scriptParam } from "../../../core/verbs/script.ts";
import { verbatim } from "../../../core/verbs/verbatim.ts";

/** What runs: free text, or a query of the configuration with its values. */
export type SqlSource = Pick<SqlInput, "text" | "name" | "description" | "version" | "parameters" | "values">;

const exact = verbatim({ usage: "STATEMENT", summary: "one or more statements, which run in one transaction" });

export const statementParam: Param<string | undefined> = {
  ...exact,
  hide: (text) => (mayHoldSecret(text) ? exact.usage : (exact.hide?.(text) ?? text)),
};

/** Only the parser finds `crypt('…')` or the key in an INSERT, and a command can be refused and recorded before it is asked. */
function mayHoldSecret(text: string): boolean {
  if (/password|crypt|identified/i.test(text) || hasCardNumber(text)) return true;
  const writesLiteral = /\b(?:insert|update)\b/i.test(text) && /['$]/.test(text);
  // Only the database knows the columns of an INSERT that lists none.
  const lacksColumns = /\binsert\b(?!\s+into\s+[\w."]+\s*\((?!\s*(?:select|values|with|\()))/i.test(text);
  return writesLiteral && (lacksColumns || text.split(/[^\w.-]+/).some((word) => secretCertainty(word) !== "never"));
}

export const sqlScriptParam: Param<string | undefined> = {
  ...scriptParam,
  summary: "open a form for long SQL or a file; an attached file does the same",
  read: (text) => (text === undefined || text === "" ? undefined : readScript(text, "SQL")),
};

const field = { optional: true, choices: [], initial: "" } as const;

export const attachedSql: AttachedValue = {
  form({ database, statement, script, maxRows, rows }) {
    if (database === undefined || statement !== undefined || script !== "") return null;
    const hint = `Paste it, or upload a file below. At most ${maxSqlFileLength} characters`;
    const bound = { name: "max-rows", label: "Max rows", hint: "A write needs it: the most rows that it may change" };
    return {
      title: "Run SQL",
      intro: "All statements run in one transaction. Approvers see all of it.",
      fields: [
        { ...field, name: "script", label: "SQL", hint, kind: "manifest" },
        ...((maxRows ?? rows) === undefined ? [{ ...field, ...bound, kind: "text" } as const] : []),
      ],
    };
  },
  insert(typed, text) {
    if (typed.statement !== undefined)
      return refuse("bad-value", "There is SQL after the dashes, and a file too.", "Send only one of them.");
    const script = readAttachedScript(text, "SQL");
    return isRefusal(script) ? script : { ...typed, script };
  },
  withoutText: (typed) => typed,
};

export function freeSql(
  database: string,
  { statement, script }: Readonly<Record<"statement" | "script", string | undefined>>,
): SqlSource | Refusal {
  // Slack leaves the language of a Markdown code block in its text. No statement begins with that word.
  const text = (statement ?? script)?.replace(/^(?:sql|postgres(?:ql)?)\n/i, "").trimEnd();
  if (text !== undefined) return { text };
  return refuse("missing-argument", "STATEMENT is missing.", examplePart(`sql ${database} -- SELECT now()`));
}
