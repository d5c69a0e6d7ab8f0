// Recognizes the triggers that only fill in columns of their own row, such as `updated_at`.
// Any other body could TRUNCATE or call another server, which no count of rows sees.

import type { SqlTable } from "../../../core/sql/input.ts";
import type { Trigger } from "./catalog.ts";

const column = String.raw`(?:\w+|"\w+")`;
const clock = String.raw`(?:(?:now|(?:clock|statement|transaction)_timestamp)\(\)|(?:current_|local)timestamp(?:\(\d\))?)`;
const inUtc = String.raw`${clock} ?at time zone 'utc'|timezone\('utc'(?:::text)?,${clock}\)`;
const value = String.raw`(?:${clock}|${inUtc}|\((?:${inUtc})\)|old\.${column}\+1)`;
const row = String.raw`(?:new|old|(?:row)?\((?:new|old)\.\*\)|(?:new|old)\.\*)`;
const ifChanged = String.raw`if ?\(?${row} ?is distinct from ?${row}\)? ?then `;
const assignment = String.raw`new\.${column}:?=${value};`;
const step = `${assignment}|return (?:new|old);|${ifChanged}|else |end if;`;

/** It has no string or quoted name with a space, so a `--` that was inside one can't pass for a comment. */
const plainBody = new RegExp(`^begin (?:${step})+end;?$`, "i");
const assigned = new RegExp(String.raw`new\.(${column}):?=`, "gi");

/** The two ways to return the old row only if the new one equals it: after ELSE, and after a branch that has returned. */
const oldIfUnchanged = new RegExp(
  `(${ifChanged})(?:${assignment})*(?:(?:return new;)?else |return new;end if;)return old;`,
  "gi",
);

/** The bits of `tgtype`, from pg_trigger.h. */
const beforeRow = 3;
const insteadOf = 64;

/** They come with PostgreSQL, and set the column that is their first argument. Only a superuser can define such code. */
const compiled = /^(?:moddatetime|suppress_redundant_updates_trigger|tsvector_update_trigger_by(?:id|column))$/;

type TriggerCode = Pick<Trigger, "language" | "source" | "arguments"> & Partial<Pick<Trigger, "type">>;

/** The columns that it sets, or null if it may do anything else. */
export function findSetColumns(
  trigger: TriggerCode,
  operation: SqlTable["operation"] = "update",
): readonly string[] | null {
  const { language, source, type = beforeRow } = trigger;
  // It takes the place of the change, which the server still reports.
  if ((type & insteadOf) !== 0) return null;
  if (language === "c" || language === "internal")
    return compiled.test(source) ? trigger.arguments.split("\\000", 1).filter((name) => name !== "") : null;
  const body = source
    .replaceAll(/(?:--[^\r\n]*|[ \t\r\n])+/g, " ")
    .replaceAll(/ ?([(),;=:.*+]) ?/g, "$1")
    .replaceAll(/^ | $/g, "");
  if (language !== "plpgsql" || !plainBody.test(body)) return null;
  const decidesNewRow = (type & beforeRow) === beforeRow && operation !== "delete";
  if (decidesNewRow && mayDiscardChange(body)) return null;
  return [...body.matchAll(assigned)].map(([, name = ""]) =>
    name[0] === '"' ? name.slice(1, -1) : name.toLowerCase(),
  );
}

/** The server then stores the old row again, and counts it as changed. */
function mayDiscardChange(body: string): boolean {
  const comparesBoth = (condition: string): boolean => /new/i.test(condition) && /old/i.test(condition);
  const rest = body.replaceAll(oldIfUnchanged, (branch, condition: string) => (comparesBoth(condition) ? "" : branch));
  return /return old;/i.test(rest);
}
