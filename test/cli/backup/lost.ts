// What `accept` lists as lost after a restore, on every kind of store.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Tx } from "../../../src/core/ports/store.ts";
import type { Grant } from "../../../src/core/records/access.ts";
import type { TemporaryChange } from "../../../src/core/records/temporary-change.ts";
import type { TimedEdit } from "../../../src/core/records/timed-edit.ts";
import { deploymentKind, requestId, sampleEvent, sampleGrant } from "../../store/samples.ts";
import type { Install } from "./contract.ts";
import { copyKeys, type Installation } from "./installation.ts";

const endsAt = Date.UTC(2100, 0, 1);
const object = { cluster: "dev", kind: deploymentKind, namespace: "shop", name: "cart", uid: "u1" };
const halt = { by: "ana", at: 0, reason: "private words" };
const membership = { target: "github", role: "admins", member: { id: "7", name: "bo" } };

const grant = (id: string, over: Partial<Grant> = {}): Grant =>
  sampleGrant({ id: requestId(id), state: "active", endsAt, reason: "private words", membership, ...over });

const fault = (id: string) =>
  ({
    id: requestId(id),
    object,
    endsAt,
    write: "made",
    outcome: null,
    field: ["spec", "replicas"],
    before: 4,
  }) as unknown as TemporaryChange;

const timedEdit = {
  id: requestId("9"),
  what: "private words",
  object,
  endsAt,
  invocation: { verb: "set env", args: {} },
  fields: [{ path: ["env", { name: "DB_PASSWORD" }], before: { name: "DB_PASSWORD", value: "private words" } }],
} as unknown as TimedEdit;

async function write(here: Installation, work: (tx: Tx) => Promise<void>): Promise<void> {
  const store = await here.open();
  await store.transact(work);
  await here.append(store, 1).finally(() => store.close());
}

/** Returns the backup. */
async function backUpAndGoOn(here: Installation): Promise<string> {
  await write(here, async (tx) => {
    for (const id of ["1", "2", "3"]) await tx.grants.insert(grant(id));
    await tx.temporaryChanges.put(fault("7"));
    await tx.settings.set("agents-halted", halt);
  });
  const file = await here.backUp();
  await write(here, async (tx) => {
    await tx.grants.replace(grant("2", { revision: 2, state: "ending" }), 1);
    await tx.grants.replace(grant("3", { revision: 2, endsAt: endsAt + 3_600_000 }), 1);
    await tx.grants.insert(grant("4"));
    await tx.audit.append(
      sampleEvent({ code: "grant.activated", request: requestId("4"), details: { role: "admin" } }),
    );
    await tx.grants.insert(grant("5", { state: "ended" }));
    await tx.temporaryChanges.put(fault("8"));
    await tx.timedEdits.put(timedEdit);
    await tx.settings.set("halted", halt);
  });
  return file;
}

export function testLost(what: string, install: Install): void {
  test(`${what}: accept lists only what was lost, without secrets or reasons, also after a second restore`, async (t) => {
    const here = await install(t);
    const file = await backUpAndGoOn(here);
    await here.ok("restore", file);
    await here.ok("restore", file);
    const printed = await here.ok("accept");
    assert.match(printed, /Halts:\n- All changes were halted by ana .*--halt.*\nFreezes: none/);
    assert.match(printed, /r-0000002: .*`\/ops revoke r-0000002`/);
    assert.match(printed, /r-0000003: .* until 2100-01-01 01:00 UTC, but the bot ends it at 2100-01-01 00:00 UTC/);
    assert.match(printed, /r-0000004: .* By 2100-01-01 00:00 UTC, remove bo from admins in github/);
    assert.match(printed, /r-0000008: .*cart.* set spec.replicas to 4/);
    assert.match(printed, /r-0000009: .*DB_PASSWORD.* whose value is hidden/);
    assert.doesNotMatch(printed, /r-000000[157]|private words|not known|may be lost/);
  });

  test(`${what}: accept says what a damaged replaced store can't show, and lists the rest`, async (t) => {
    const here = await install(t);
    const file = await backUpAndGoOn(here);
    await here.rows("UPDATE grants SET body = 'private words'");
    await here.rows("DROP TABLE timed_edits");
    await here.ok("restore", file);
    const printed = await here.ok("accept");
    assert.match(
      printed,
      /halted by ana.*Returns: not known.*Grants: not known.*#1 grant.activated, r-0000004, admin/s,
    );
    assert.doesNotMatch(printed, /private words/);
  });

  test(`${what}: without the store that went on, accept does not say that nothing is lost`, async (t) => {
    const [old, bare, empty] = [await install(t), await install(t), await install(t)];
    await old.live(1);
    const file = await old.backUp();
    for (const here of [bare, empty]) copyKeys(old, here);
    await (await empty.open()).close();
    for (const here of [bare, empty]) await here.ok("restore", file);
    assert.match(await bare.ok("accept"), /not known which returns, grants, halts and freezes are lost/);
    assert.match(await empty.ok("accept"), /lacks the backup's last entry.* others may be lost/);
  });
}
