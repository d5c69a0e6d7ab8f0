// What `backup` and `restore` do on every kind of store.
import assert from "node:assert/strict";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { isBackedUp } from "../../../src/store/backup/restored-rows.ts";
import { schemaAfter } from "../../../src/store/backup/schema.ts";
import { migrations } from "../../../src/store/migrations/index.ts";
import { requestId, sampleGrant, sampleMessage, sampleRequest } from "../../store/samples.ts";
import { copyKeys, edited, filesIn, type Installation, textOf } from "./installation.ts";

export type Install = (t: TestContext) => Promise<Installation>;

const secret = "the-value-of-a-secret";
const withManifest = sampleRequest({
  id: requestId("2"),
  invocation: { ...sampleRequest().invocation, args: { manifest: secret } },
});

/** A stopped bot with something in many tables. */
async function filled(here: Installation): Promise<Installation> {
  const store = await here.open();
  await store.transact(async (tx) => {
    await tx.requests.insert(sampleRequest({ says: "” \u0000 \u2028 ü \\ '" }));
    await tx.requests.insert(withManifest);
    await tx.grants.insert(sampleGrant());
    await tx.outbox.put(sampleMessage());
    await tx.jobs.put({ id: "a", kind: "execute", request: requestId("1"), dueAt: 5 });
    await tx.seen.mark("event", Number.MAX_SAFE_INTEGER);
    await tx.settings.set("policy", { digest: "sha256:1", source: {} });
    await tx.locks.take(["a:shop"], requestId("1"));
  });
  for (const count of [20, 520]) await here.append(store, count);
  await store.close();
  return here;
}

/** As text, since pg reads large numbers so. */
async function tablesOf(here: Installation): Promise<Record<string, unknown>> {
  const all: Record<string, unknown> = {};
  for (const { name, keys } of schemaAfter(migrations.map(({ name }) => name)).tables.filter(isBackedUp)) {
    const where = name === "settings" ? "WHERE name <> 'restored'" : "";
    const rows = await here.rows(`SELECT * FROM ${name} ${where} ORDER BY ${keys.join(", ")}`);
    all[name] = rows.map((row) => Object.values(row).map((value) => (value === null ? null : String(value))));
  }
  return all;
}

export async function restoredOf(here: Pick<Installation, "rows">): Promise<Record<string, unknown> | null> {
  const [row] = await here.rows("SELECT value FROM settings WHERE name = 'restored'");
  return row === undefined ? null : JSON.parse(String(row.value));
}

export const entriesOf = async (here: Pick<Installation, "rows">): Promise<number> =>
  (await here.rows("SELECT seq FROM audit")).length;

export function testMove(what: string, source: Install, target: Install): void {
  test(`${what}: every row and checkpoint arrives, the log verifies, and the store says that it was restored`, async (t) => {
    const [from, to] = [await filled(await source(t)), await target(t)];
    const file = await from.backUp();
    assert.ok(!textOf(file).includes(secret));
    for (const name of ["audit.pem", "requests.key", "secret-tags.key"]) {
      const [key = ""] = /^[\w+/=]{40,}$/m.exec(readFileSync(join(from.data, "keys", name), "utf8")) ?? [];
      assert.ok(!textOf(file).includes(key), name);
    }
    copyKeys(from, to);
    assert.match(await to.ok("restore", file), /540 entries and 2 checkpoints.*Added 2 checkpoints.*fit the backup/s);
    assert.deepEqual(await tablesOf(to), await tablesOf(from));
    assert.deepEqual(filesIn(to.checkpoints), filesIn(from.checkpoints));
    assert.match(await to.ok("audit", "verify"), /540 entries are intact/);
    const { id, at, takenAt, ...log } = (await restoredOf(to)) ?? {};
    assert.match(String(id), /^[0-9a-f]{12}$/);
    assert.ok(Number(takenAt) > 0 && Number(takenAt) <= Number(at));
    assert.deepEqual(log, { entries: 540, head: (await from.rows("SELECT hash FROM audit_head"))[0]?.hash });
    const store = await to.open();
    const request = await store.requests.get(withManifest.id).finally(() => store.close());
    assert.deepEqual(request?.invocation.args, { manifest: secret });
  });
}

export function testStore(what: string, install: Install): void {
  testMove(what, install, install);

  test(`${what}: a backup that is taken while entries and checkpoints are written is consistent`, async (t) => {
    const here = await install(t);
    const store = await here.open();
    await here.append(store, 200);
    let rounds = 0;
    let isWriting = true;
    const writing = (async () => {
      for (; isWriting; rounds += 1) await here.append(store, 1);
    })();
    const files: string[] = [];
    try {
      while (rounds < 5) files.push(await here.backUp(`${files.length}.backup`));
    } finally {
      isWriting = false;
      await writing.finally(() => store.close());
    }
    for (const file of files) assert.match(await here.ok("backup", "--verify", file), /The backup is whole/);
  });

  test(`${what}: an old backup leaves newer checkpoints as they are, and each restore has its own id`, async (t) => {
    const here = await install(t);
    await here.live(5);
    const file = await here.backUp();
    await here.live(3);
    const before = filesIn(here.checkpoints);
    assert.match(await here.ok("restore", file), /replaced store is kept as .*at least 3 entries more/s);
    assert.deepEqual(filesIn(here.checkpoints), before);
    assert.equal(await entriesOf(here), 5);
    const refused = await here.run("backup", join(here.directory, "two.backup"));
    assert.match(refused.err, /No backup was taken.*ends after 5 entries, but a signed checkpoint covers 8/);
    const first = await restoredOf(here);
    rmSync(here.checkpoints, { recursive: true });
    await here.ok("restore", file);
    const second = await restoredOf(here);
    await here.ok("restore", await here.backUp("two.backup"));
    assert.equal(new Set([first?.id, second?.id, (await restoredOf(here))?.id]).size, 3);
  });

  test(`${what}: leases, claims, sign-in links and tokens that work once do not come back`, async (t) => {
    const [from, to] = [await filled(await install(t)), await install(t)];
    const later = Number.MAX_SAFE_INTEGER;
    for (const sql of [
      `INSERT INTO leases VALUES ('outbox', 'gone', ${later})`,
      `INSERT INTO grant_tokens VALUES ('r-1', ${later}, 'sealed-token')`,
      "INSERT INTO outputs VALUES ('r-1', 'encrypted-output')",
      "INSERT INTO saved_rows VALUES ('r-4k7m2qx', 'encrypted-rows', NULL)",
      "INSERT INTO slack_answers VALUES ('person:U1', '{}')",
      "INSERT INTO shells VALUES ('sh-1', 'open', 'U1', 'r-1', 1, '{}')",
      "INSERT INTO recordings VALUES ('sh-1', 'open', 1, 5, 1)",
      "INSERT INTO recording_chunks VALUES ('sh-1', 0, 'chunk')",
      `INSERT INTO sign_ins VALUES ('s', 'link-hash', NULL, ${later}, 0, '{}', NULL)`,
      `INSERT INTO refresh_tokens VALUES ('link', 'sealed', ${later})`,
      ...["jobs", "outbox"].map((name) => `UPDATE ${name} SET claimed_by = 'gone', claimed_until = ${later}`),
    ])
      await from.rows(sql);
    const file = await from.backUp();
    assert.doesNotMatch(textOf(file), /sealed-token|link-hash|encrypted-output|encrypted-rows|"sh-1"/);
    await to.ok("restore", file);
    const ofShells = ["shells", "recordings", "recording_chunks"];
    for (const name of ["leases", "grant_tokens", "sign_ins", "outputs", "saved_rows", "slack_answers", ...ofShells])
      assert.deepEqual(await to.rows(`SELECT * FROM ${name}`), [], name);
    const claims = async (name: string) =>
      (await to.rows(`SELECT claimed_until FROM ${name}`)).map((row) => Number(row.claimed_until));
    assert.deepEqual([await claims("jobs"), await claims("refresh_tokens"), await claims("outbox")], [[0], [0], [1]]);
  });

  test(`${what}: another installation's backup, and one whose rows the store rejects, change nothing`, async (t) => {
    const [here, other] = [await filled(await install(t)), await install(t)];
    await other.live(3);
    const twice = join(other.directory, "twice.backup");
    writeFileSync(
      twice,
      edited(await here.backUp(), (text) => text.replace(/^\["event",.*\n/m, "$&$&")),
    );
    const before = [await tablesOf(here), filesIn(here.directory)];
    for (const [file, says] of [
      [await other.backUp(), /of another installation: its key is \S+, and the store in .* is signed with/],
      [twice, /unique/i],
    ] as const) {
      const { code, err } = await here.run("restore", file);
      assert.equal(code, 1);
      assert.match(err, says);
      assert.deepEqual([await tablesOf(here), filesIn(here.directory)], before);
      assert.equal(await restoredOf(here), null);
    }
  });
}
