// Detects that PostgreSQL lost audit records that this process saw, as after a failover to a lagging standby.
import type { PoolClient } from "pg";
import { StoreUnavailable } from "../../core/ports/store.ts";
import type { AuditHead } from "../backend.ts";
import type { AuditLoss } from "../store-on.ts";
import type { Round } from "./round.ts";

export class Continuity {
  /** The newest head that was seen to be committed. */
  #knownHead: AuditHead | null = null;
  /** The connection on which that head was seen. */
  #client: PoolClient | null = null;

  /** Throws `StoreUnavailable`, once, if committed records are gone. */
  async look(client: PoolClient, round: Round): Promise<void> {
    const knownHead = this.#knownHead;
    if (client !== this.#client && knownHead !== null && !(await containsHead(round, knownHead))) {
      // The caller decides what follows. The next round starts from the log as it is.
      this.#knownHead = null;
      throw new AuditRecordsLost(knownHead, round.head);
    }
    this.#client = client;
    this.#knownHead = round.head;
  }

  committed(head: AuditHead): void {
    this.#knownHead = head;
  }
}

export class AuditRecordsLost extends StoreUnavailable {
  readonly loss: AuditLoss;

  constructor(knownHead: AuditHead, { size }: AuditHead) {
    const why = `the database lost audit log entries: it held ${knownHead.size}, and holds ${size} without the last of them`;
    super(why);
    this.loss = { why, size };
  }
}

async function containsHead(round: Round, knownHead: AuditHead): Promise<boolean> {
  const { head } = round;
  if (head.size < knownHead.size) return false;
  if (head.size === knownHead.size) return head.hash === knownHead.hash;
  if (knownHead.size === 0) return true;
  const [found] = await round.send([{ sql: "SELECT line FROM audit WHERE seq = ?", params: [knownHead.size - 1] }]);
  const line = found?.rows[0]?.line;
  return typeof line === "string" && (JSON.parse(line) as { readonly hash?: unknown }).hash === knownHead.hash;
}
