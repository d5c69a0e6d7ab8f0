// Finds sequences near their end, and invalid indexes.

import type { DatabaseState, InvalidIndex, SequenceUse } from "../../../../core/sql/database-state.ts";
import { counted, plural } from "../../../../core/text/plural.ts";
import type { Problem, Thresholds } from "./problem.ts";

const maxListed = 5;

export function judgeSequences({ sequences }: DatabaseState, limits: Thresholds): readonly Problem[] {
  const near = (sequences ?? [])
    .filter(({ share }) => share >= limits.sequenceShare)
    .toSorted((a, b) => b.share - a.share);
  return [...Map.groupBy(near, ({ left }) => left === 0)].map(([isUsedUp, found]) => ({
    kind: "sequence",
    level: isUsedUp ? "outage" : "warning",
    title: `${counted(found.length, "sequence")} ${plural(found.length, "is", "are")} ${isUsedUp ? "used up, so inserts fail" : "nearly used up"}`,
    details: found.slice(0, maxListed).map(formatSequence),
    next: found.some(({ column }) => column !== null) ? widenColumn : widenSequence,
  }));
}

const widenSequence = "Widen it: ALTER SEQUENCE … AS bigint, with a wider MAXVALUE or MINVALUE if it has its own.";
const widenColumn =
  "Change the column, the columns that refer to it and the sequence to bigint. That rewrites their tables, and blocks them meanwhile.";

function formatSequence({ name, column, left, share }: SequenceUse): string {
  const end = column === null ? "" : ` It fills ${column.name}, of type ${column.type}.`;
  return `${name} is at ${Math.floor(share * 100)} %, with ${left.toLocaleString("en-US")} left.${end}`;
}

export function judgeIndexes({ invalidIndexes }: DatabaseState): readonly Problem[] {
  if (invalidIndexes === null || invalidIndexes.length === 0) return [];
  return [
    {
      kind: "invalid-index",
      level: "warning",
      title: `${counted(invalidIndexes.length, "index is", "indexes are")} invalid`,
      details: invalidIndexes.slice(0, maxListed).map(formatIndex),
      next: "No query uses an invalid index. Repair it with REINDEX INDEX CONCURRENTLY, or drop it. Drop one whose name ends in _ccnew or _ccold.",
    },
  ];
}

const formatIndex = ({ name, table, isUnique }: InvalidIndex): string =>
  `${name} on ${table}.${isUnique ? " It is meant to be unique, but the table may have duplicates." : ""}`;
