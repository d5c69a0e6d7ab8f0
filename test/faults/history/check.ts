// Checks all invariants over a recorded history. It is pure and does not know how the history was produced.

import { findAccessViolations, findLostRecords } from "./audit-log.ts";
import { findStaleCards } from "./cards.ts";
import type { Finding, History } from "./history.ts";
import { read } from "./indexed.ts";
import { findAckViolations, findLeakedSecrets } from "./sinks.ts";
import { findUnapprovedWrites } from "./votes.ts";
import { findDuplicateWrites, findUnresolvedIntents, findWritesWithoutIntent } from "./writes.ts";

export async function check(history: History): Promise<readonly Finding[]> {
  const all = read(history);
  return [
    ...findWritesWithoutIntent(all),
    ...findDuplicateWrites(all),
    ...findUnapprovedWrites(all),
    ...findUnresolvedIntents(all),
    ...findAccessViolations(all),
    ...(await findLostRecords(all)),
    ...findStaleCards(all),
    ...findLeakedSecrets(all),
    ...findAckViolations(all),
  ];
}
