// Takes the outer BEGIN and COMMIT and the SETs out of a script, and refuses what one transaction can't do as psql would.

import { isRefusal, type Refusal, refuse } from "../../../core/refusal.ts";
import type { SqlFrame, SqlSet } from "../../../core/sql/frame.ts";
import type { SqlStatement } from "../../../core/sql/statements.ts";
import type { Control } from "./control.ts";
import { reasons } from "./reasons.ts";

export type ScriptPart = SqlStatement | (Control & Pick<SqlStatement, "text" | "line">);

const isStatement = (part: ScriptPart): part is SqlStatement => "command" in part;
const isEnd = ({ kind }: ScriptPart): boolean => kind === "commit" || kind === "rollback";

/** At least one of the parts is a statement that runs. */
export function frameStatements(parts: readonly ScriptPart[]): readonly SqlStatement[] | Refusal {
  if (parts.every(isStatement)) return parts;
  const options = checkOuterPair(parts) ?? readOptions(parts);
  if (isRefusal(options)) return options;
  const frame: SqlFrame = {
    ...options,
    hasBegin: parts.some(({ kind }) => kind === "begin"),
    endsInRollback: parts.some(({ kind }) => kind === "rollback"),
    sets: listSets(parts),
  };
  return parts.flatMap((part, at) => {
    if (!isStatement(part)) return [];
    const sinceLast = parts.slice(parts.slice(0, at).findLastIndex(isStatement) + 1, at);
    const setConstraints = sinceLast.filter(({ kind }) => kind === "set-constraints").map(({ text }) => text);
    return { ...part, frame, setConstraints };
  });
}

function checkOuterPair(all: readonly ScriptPart[]): Refusal | null {
  // A plain SET means the same outside the pair.
  const parts = all.filter((part) => part.kind !== "set" || part.isLocal);
  const inner = parts.find((part, at) => (part.kind === "begin" ? at > 0 : isEnd(part) && at < parts.length - 1));
  if (inner !== undefined) return refusePart(inner, "it leaves statements outside the transaction");
  const begin = parts.find(({ kind }) => kind === "begin");
  const end = parts.find(isEnd);
  if (begin !== undefined && end === undefined)
    return refusePart(begin, "it has no COMMIT, so psql would keep nothing");
  return begin === undefined && end?.kind === "commit" ? refusePart(end, "it has no BEGIN") : null;
}

const isolationLevels: Readonly<Record<string, SqlFrame["isolation"]>> = {
  "read uncommitted": "READ COMMITTED",
  "read committed": "READ COMMITTED",
  "repeatable read": "REPEATABLE READ",
  serializable: "SERIALIZABLE",
};

function readOptions(parts: readonly ScriptPart[]): Pick<SqlFrame, "isolation"> | Refusal {
  const isRead = parts.filter(isStatement).every(({ kind }) => kind === "read");
  let isolation: SqlFrame["isolation"];
  for (const [at, part] of parts.entries()) {
    if (!("options" in part)) continue;
    if (at > parts.findIndex(isStatement)) return refusePart(part, "it follows a statement", "Put it after BEGIN.");
    const options = new Map(part.options);
    if (options.get("transaction_deferrable") === "1")
      return refusePart(part, "the bot does not wait for a safe snapshot", "Leave out DEFERRABLE.");
    if (options.get("transaction_read_only") === "1" && !isRead)
      return refusePart(part, "it says READ ONLY, but the script writes", "Leave out READ ONLY, or the write.");
    if (options.get("transaction_read_only") === "0" && isRead)
      return refusePart(part, "a read always runs read-only", "Leave out READ WRITE.");
    isolation = isolationLevels[options.get("transaction_isolation") ?? ""] ?? isolation;
  }
  return isolation === undefined ? {} : { isolation };
}

function listSets(parts: readonly ScriptPart[]): readonly SqlSet[] {
  const first = parts.findIndex(isStatement);
  const last = parts.findLastIndex(isStatement);
  return parts.flatMap((part, at): readonly SqlSet[] => {
    if (part.kind !== "set") return [];
    const { name, values, line } = part;
    return [{ name, values, line, place: at < first ? "before" : at < last ? "between" : "after" }];
  });
}

function refusePart({ kind, line }: ScriptPart, why: string, hint: string = reasons.transaction.instead): Refusal {
  return refuse("sql-refused", `${kind.replace("-", " ").toUpperCase()} is refused at line ${line}: ${why}.`, hint);
}
