// Puts secrets into a past release's store, in the form in which that release stored them. The demo's objects have none.
import assert from "node:assert/strict";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";

const planted = {
  byName: "heron-saddle-5521",
  inAddress: "Wd7mXq2Lr9Tz4Kp",
  random: "Jv5Rn8Qx2Mc7Tz4Lk9Wb3Yd6",
  inMessage: "otter-lantern-8830",
  deleted: "badger-compass-1174",
};
export const plantedSecrets: readonly string[] = Object.values(planted);

/** Both sides get them, so no digest changes. */
const annotations = {
  "acme.example/db-password": planted.byName,
  "acme.example/database": `postgres://app:${planted.inAddress}@db.shop:5432/app`,
  "acme.example/partner": planted.random,
};

export function plantSecrets(data: string): void {
  const database = new DatabaseSync(join(data, "store.db"));
  const rows = database.prepare("SELECT id, body FROM requests WHERE body LIKE '%\"metadata\"%'").all();
  assert.ok(rows.length > 0, "the store has no plan with an object");
  for (const { id, body } of rows)
    database.prepare("UPDATE requests SET body = ? WHERE id = ?").run(withSecrets(String(body)), String(id));

  plantInOutbox(database);
  // A free page keeps what was deleted.
  database.exec(
    `PRAGMA secure_delete = OFF; CREATE TABLE gone AS SELECT '${planted.deleted}' AS value; DROP TABLE gone`,
  );
  database.close();
}

function withSecrets(body: string): string {
  const request = JSON.parse(body);
  for (const change of request.plan.changes.flatMap((one) => (one.kind === "object" ? [one] : (one.objects ?? []))))
    for (const side of change.before && change.after ? [change.before, change.after] : [])
      side.metadata = { ...side.metadata, annotations: { ...side.metadata?.annotations, ...annotations } };
  return JSON.stringify(request);
}

/** Early releases attached diffs with passwords, and a message that Slack refused stays in the outbox. */
function plantInOutbox(database: DatabaseSync): void {
  const attachments = [{ name: "change.diff", text: `+ value: ${planted.inMessage}` }];
  const message = { summary: "The diff", parts: [], attachments };
  const to = { channelId: "C1", thread: null };
  const body = JSON.stringify({ key: "diff:refused", living: false, to, message, request: null, lane: "story" });
  const sql = `INSERT INTO outbox (id, position, key, living, created_at, due_at, attempts, dropped, body)
    VALUES (0, 0, 'diff:refused', 0, 0, 0, 1, 'channel_not_found', ?)`;
  database.prepare(sql).run(body);
}
