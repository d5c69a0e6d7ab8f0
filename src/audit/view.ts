// Gives verbs read-only access to the audit log: search and verify.
import type { AuditView } from "../core/ports/requests.ts";
import type { Store } from "../core/ports/store.ts";
import type { CheckpointStore } from "./checkpoint-store.ts";
import { exportLines } from "./export.ts";
import type { Verifier } from "./note.ts";
import { searchRecords } from "./sentences/search.ts";
import { verifyLog } from "./verify.ts";

export function auditView(of: {
  readonly store: Pick<Store, "audit">;
  readonly checkpointStore: CheckpointStore;
  readonly verifier: Verifier;
}): AuditView {
  return {
    search: (question) => searchRecords((filter) => of.store.audit.list(filter), question),
    async verify() {
      // Checkpoints first: one that is saved while the log is read could cover records that the read missed.
      const checkpoints: string[] = [];
      for await (const note of of.checkpointStore.all()) checkpoints.push(note);
      return verifyLog({ lines: exportLines(of.store), checkpoints, verifier: of.verifier });
    },
  };
}
