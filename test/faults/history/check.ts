// Checks all invariants over a recorded history. It is pure and does not know how the history was produced.
import { stale } from "./cards.ts";
import type { Finding, History } from "./history.ts";
import { read } from "./read.ts";
import { unended, vanished } from "./record.ts";
import { told, unanswered } from "./sinks.ts";
import { unapproved } from "./votes.ts";
import { lost, twice, unintended } from "./writes.ts";

export async function check(history: History): Promise<readonly Finding[]> {
  const all = read(history);
  return [
    ...unintended(all),
    ...twice(all),
    ...unapproved(all),
    ...lost(all),
    ...unended(all),
    ...(await vanished(all)),
    ...stale(all),
    ...told(all),
    ...unanswered(all),
  ];
}
