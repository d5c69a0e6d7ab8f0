// Detects that PostgreSQL lost audit records that this process saw, as after a failover to a lagging standby.
import type { PoolClient } from "pg";
import { StoreUnavailable } from "../../core/ports/store.ts";
import type { AuditHead } from "../backend.ts";
import type { AuditLoss } from "../store-on.ts";
import type { Round } from "./round.ts";

export class Continuity {
  /** The newest head that was seen to be committed. */
  #known: AuditHead | null = null;
  /** The connection on which that head was seen. */
  #client: PoolClient | null = null;

  /** Throws `StoreUnavailable`, once, if committed records are gone. */
  async look(client: PoolClient, round: Round): Promise<void> {
    const known = this.#known;
    if (client !== this.#client && known !== null && !(await containsHead(round, known))) {
      // The caller decides what follows. The next round starts from the log as it is.
      this.#known = null;
      throw new AuditRecordsLost(known, round.head);
    }
    this.#client = client;
    this.#known = round.head;
  }

  committed(head: AuditHead): void {
    this.#known = head;
  }
}

export class AuditRecordsLost extends StoreUnavailable {
  readonly loss: AuditLoss;

  constructor(known: AuditHead, { size }: AuditHead) {
    const why = `the database lost audit log entries: it held ${known.size}, and holds ${size} without the last of them`;
    super(why);
    this.loss = { why, size };
  }
}

async function containsHead(round: Round, known: AuditHead): Promise<boolean> {
  const { head } = round;
  if (head.size < known.size) return false;
  if (head.size === known.size) return head.hash === known.hash;
  if (known.size === 0) return true;
  const [found] = await round.send([{ sql: "SELECT line FROM audit WHERE seq = ?", params: [known.size - 1] }]);
  const line = found?.rows[0]?.line;
  return typeof line === "string" && (JSON.parse(line) as { readonly hash?: unknown }).hash === known.hash;
}
