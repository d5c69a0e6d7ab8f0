// Writes a SQLite store with a long audit log, and a checkpoint after every hundred entries, as a busy bot does.
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { emptyChain, hashRecord } from "../../src/audit/chain.ts";
import { signCheckpoint } from "../../src/audit/checkpoint.ts";
import { checkpointFile } from "../../src/audit/checkpoint-store.ts";
import { openSigner } from "../../src/audit/signer.ts";
import { leafHash } from "../../src/audit/tree.ts";
import { Frontier } from "../../src/audit/tree-verify.ts";
import { sampleEvent } from "../sample-event.ts";
import { openBenchStore } from "./dispatch.ts";

/** By plain inserts: the store's own transactions would take longer than what is measured. */
export async function writeLongLog(
  { dataDirectory, checkpoints }: { readonly dataDirectory: string; readonly checkpoints: string },
  entries: number,
): Promise<void> {
  await (await openBenchStore(dataDirectory)).close();
  const signer = openSigner({ folder: join(dataDirectory, "keys"), random: randomBytes });
  const database = new DatabaseSync(join(dataDirectory, "store.db"));
  database.exec("PRAGMA journal_mode = DELETE; PRAGMA synchronous = OFF; BEGIN");
  const insert = database.prepare(
    "INSERT INTO audit (seq, at, code, request, user_id, line) VALUES (?, ?, ?, ?, ?, ?)",
  );
  const tree = new Frontier();
  let head = emptyChain;
  while (head.size < entries) {
    const { record, line } = hashRecord(sampleEvent(head.size), head, 1_800_000_000_000 + head.size);
    insert.run(record.seq, record.at, record.code, record.request, record.actor?.userId ?? null, line);
    tree.append(leafHash(line));
    head = { size: tree.size, hash: record.hash };
    if (head.size % 100 !== 0) continue;
    const file = checkpointFile(checkpoints, head.size);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, signCheckpoint({ size: head.size, root: tree.root() }, signer));
  }
  database.prepare("UPDATE audit_head SET size = ?, hash = ?").run(head.size, head.hash);
  database.exec("COMMIT; PRAGMA journal_mode = WAL");
  database.close();
}
