// Judges the facts of a database, and returns its problems, worst first. Pure.

import type { DatabaseEntry } from "../../../../core/config/databases.ts";
import type { DatabaseState } from "../../../../core/sql/database-state.ts";
import { judgeLocks } from "./locks.ts";
import { judgePileUp } from "./pile-ups.ts";
import { type Problem, problemKinds, type Thresholds, thresholds } from "./problem.ts";
import { judgeCommits, judgeReplay, judgeReplicas, judgeSlots } from "./replication.ts";
import { judgeIndexes, judgeSequences } from "./schema.ts";
import { judgeConnections, judgeOpenTransactions } from "./sessions.ts";

export function judgeDatabase(
  state: DatabaseState,
  entry: Pick<DatabaseEntry, "logins">,
  limits: Thresholds = thresholds,
): readonly Problem[] {
  const locks = judgeLocks(state, limits);
  const rank = ({ level, kind }: Problem): number =>
    (level === "outage" ? 0 : problemKinds.length) + problemKinds.indexOf(kind);
  return [
    ...judgeCommits(state, limits),
    ...judgeWraparound(state, limits),
    ...judgeReadOnly(state, entry),
    ...locks,
    ...judgePileUp(state, limits),
    ...judgeSequences(state, limits),
    ...judgeIndexes(state),
    ...judgeConnections(state, limits),
    ...judgeOpenTransactions(state, limits, locks),
    ...judgeReplicas(state, limits),
    ...judgeReplay(state, limits),
    ...judgeSlots(state, limits),
  ].toSorted((a, b) => rank(a) - rank(b));
}

const maxIdAge = 2 ** 31;
/** The server warns with 40 million ids left, and takes no write with 3 million (varsup.c). */
const lastIds = 40_000_000;

function judgeWraparound({ idAges }: DatabaseState, limits: Thresholds): readonly Problem[] {
  return (idAges ?? [])
    .filter(({ age }) => age >= limits.idAge)
    .map(({ kind, database, age }) => ({
      kind: "wraparound",
      level: maxIdAge - age <= lastIds ? "outage" : "warning",
      title: `${Math.floor((age / maxIdAge) * 100)} % of the ${kind} ids are used up, and writes stop before wraparound`,
      details: [`About ${Math.floor((maxIdAge - age) / 1e6)} million are left. The oldest are in “${database}”.`],
      next: "End old transactions, also prepared ones, and drop unused slots. Then a superuser must run VACUUM in that database, in psql.",
    }));
}

/** Without a writing login, the entry may be meant for a standby. */
function judgeReadOnly({ isStandby, settings }: DatabaseState, { logins }: Pick<DatabaseEntry, "logins">): Problem[] {
  const readOnly = (title: string, next: string): Problem[] => [
    { kind: "read-only", level: "outage", title, details: [], next },
  ];
  if (isStandby && logins.write !== undefined)
    return readOnly(
      "its address leads to a standby, which takes no write",
      "After a failover, point the address at the new primary. If none took over, promote a standby.",
    );
  if (isStandby || settings?.isReadOnly !== true) return [];
  return readOnly(
    "it is read-only, because default_transaction_read_only is on",
    "Check its disk first: providers set this when it is full. Then an admin must reset it for the server and the database, in psql.",
  );
}
