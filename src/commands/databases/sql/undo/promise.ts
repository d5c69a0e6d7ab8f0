// Plans the undo of a write that has not run yet, and asks the rules about it, so that its card promises no more than they permit.

import { mebibyte } from "../../../../core/files/read-limited.ts";
import type { Database } from "../../../../core/ports/databases.ts";
import { findSql, type SqlInput } from "../../../../core/records/sql.ts";
import { isRefusal } from "../../../../core/refusal.ts";
import { type ChangedTable, savedRowLimits } from "../../../../core/sql/saved-rows.ts";
import { formatList } from "../../../../core/text/format-list.ts";
import { visible } from "../../../../core/text/visible.ts";
import { formatDuration } from "../../../../core/time/duration.ts";
import type { CommandContext } from "../../../../core/verbs/context.ts";
import { draftSql } from "../draft.ts";
import { decideText } from "../observe.ts";
import { observeUndoStatement } from "./observe.ts";

export type UndoPorts = Parameters<typeof observeUndoStatement>[0];

interface Write {
  readonly database: Database;
  readonly sql: SqlInput & Required<Pick<SqlInput, "savesRows">>;
  readonly standIns: readonly ChangedTable[];
}

type Answer =
  | { readonly kind: "denied" | "unplanned"; readonly why: string }
  | { readonly kind: "permitted"; readonly hiddenCode: readonly string[] };

const maxNames = 3;

/** Returns the sentences that follow “Undo:”. */
export async function wordPromise(ports: UndoPorts, write: Write, context: CommandContext): Promise<readonly string[]> {
  const { savesRows, hiddenCode: ownCode = [] } = write.sql;
  const time = formatDuration(savesRows.keepMs);
  const saving = savesRows.mayBeTooLarge
    ? `Its rows may be too large to save: above ${savedRowLimits.maxBytes / mebibyte} MiB, it commits without an undo.`
    : "The bot saves the rows encrypted, and rolls back if it can't.";

  const answer = await askAboutUndo(ports, write, context);
  if (answer.kind === "unplanned")
    return [`perhaps not possible, since the bot could not plan it. ${visible(answer.why)}`, saving];
  if (answer.kind !== "permitted")
    return [
      `not possible for the requester. ${visible(answer.why)}`,
      `Somebody whom the rules permit it can request it for ${time}.`,
      saving,
    ];

  const code = [...new Set([...answer.hiddenCode, ...ownCode])];
  const isSure = code.length === 0 && !savesRows.mayBeTooLarge;
  return [
    `${isSure ? "possible" : "may be possible"} for ${time} after the write, as a new request.`,
    ...(code.length === 0
      ? []
      : [`Code that the bot can't see may prevent it: ${visible(formatList(code, maxNames))}.`]),
    saving,
  ];
}

/** As if the write had changed as many rows as its bound allows, in all tables that it reaches. */
async function askAboutUndo(ports: UndoPorts, write: Write, context: CommandContext): Promise<Answer> {
  const { database, sql, standIns: tables } = write;
  // The undo is a request of its own, which no approval of the write or of its runbook covers.
  const { approved: _approved, approvedStep: _step, ...ownContext } = context;
  const saved = { request: context.requestId ?? "", sql };
  const asked = { database, saved, tables, rows: sql.maxRows ?? 0, timeoutMs: undefined, loginView: undefined };

  const facts = await observeUndoStatement(ports, asked, ownContext);
  if (isRefusal(facts)) return { kind: "unplanned", why: facts.message };

  const input = findSql(draftSql(facts, ownContext).changes) ?? facts.input;
  const decision = await decideText(ports.policy, { entry: facts.entry, input, undoes: saved.request }, ownContext);
  if (isRefusal(decision)) return { kind: "unplanned", why: decision.message };

  const { hiddenCode = [] } = input;
  if (decision.kind !== "deny") return { kind: "permitted", hiddenCode };
  const runs = hiddenCode.length === 0 ? "" : ` It would run ${formatList(hiddenCode, maxNames)}.`;
  return { kind: "denied", why: `The rules would refuse it: ${decision.reason}${runs}` };
}
