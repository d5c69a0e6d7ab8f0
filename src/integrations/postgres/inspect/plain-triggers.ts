// Recognizes the triggers that only fill in columns of their own row, such as `updated_at`.
// Any other body could TRUNCATE or call another server, which no count of rows sees.

import type { Trigger } from "./catalog.ts";

const column = String.raw`(?:\w+|"\w+")`;
const clock = String.raw`(?:(?:now|(?:clock|statement|transaction)_timestamp)\(\)|(?:current_|local)timestamp(?:\(\d\))?)`;
const inUtc = String.raw`${clock} ?at time zone 'utc'|timezone\('utc'(?:::text)?,${clock}\)`;
const value = String.raw`(?:${clock}|${inUtc}|\((?:${inUtc})\)|old\.${column}\+1)`;
const row = String.raw`(?:new|old|(?:row)?\((?:new|old)\.\*\)|(?:new|old)\.\*)`;
const ifChanged = String.raw`if ?\(?${row} ?is distinct from ?${row}\)? ?then `;
const step = String.raw`new\.${column}:?=${value};|return (?:new|old);|${ifChanged}|else |end if;`;

/** It has no string or quoted name with a space, so a `--` that was inside one can't pass for a comment. */
const plainBody = new RegExp(`^begin (?:${step})+end;?$`, "i");
const assigned = new RegExp(String.raw`new\.(${column}):?=`, "gi");

/** They come with PostgreSQL, and set the column that is their first argument. Only a superuser can define such code. */
const compiled = /^(?:moddatetime|suppress_redundant_updates_trigger|tsvector_update_trigger_by(?:id|column))$/;

/** The columns that it sets, or null if it may do anything else. */
export function findSetColumns(trigger: Pick<Trigger, "language" | "source" | "arguments">): readonly string[] | null {
  const { language, source } = trigger;
  if (language === "c" || language === "internal")
    return compiled.test(source) ? trigger.arguments.split("\\000", 1).filter((name) => name !== "") : null;
  const body = source
    .replaceAll(/(?:--[^\r\n]*|[ \t\r\n])+/g, " ")
    .replaceAll(/ ?([(),;=:.*+]) ?/g, "$1")
    .replaceAll(/^ | $/g, "");
  if (language !== "plpgsql" || !plainBody.test(body)) return null;
  return [...body.matchAll(assigned)].map(([, name = ""]) =>
    name[0] === '"' ? name.slice(1, -1) : name.toLowerCase(),
  );
}
