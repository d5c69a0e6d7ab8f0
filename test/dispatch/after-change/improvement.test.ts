// Tests that a requester hears once, where they asked, that their change helped.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ChangeVerdict } from "../../../src/core/records/after-change.ts";
import type { Request } from "../../../src/core/records/request.ts";
import { recordCheck } from "../../../src/dispatch/after-change/record.ts";
import { verifying } from "../../approvals/fixtures.ts";
import { minute, start } from "../../approvals/make.ts";
import { current, depsOn, insert, sharedStore } from "../on-store.ts";

const store = await sharedStore();
const deps = depsOn(store);
let at = start;

function verdict(kind: ChangeVerdict["kind"], more: Partial<ChangeVerdict> = {}) {
  at += 1;
  const texts = { says: `It is ${kind} by 31 %.`, brief: `It is ${kind}.` };
  return { verdict: { kind, ...texts, isOnCard: true, servers: [], isChangedSince: false, at, ...more } };
}

const staged = (more: Partial<Request>): Promise<Request> =>
  insert(store, { ...verifying(), afterChange: { windowMs: minute, workloads: [] }, ...more });

async function notices({ id }: Request) {
  const rows = await store.outbox.due(Number.MAX_SAFE_INTEGER, 1_000);
  return rows.filter(({ request, living }) => request === id && !living);
}

const elsewhere = { askedIn: { channelId: "C-elsewhere", ts: "1.5" } };

test("Guarantee (execution): A requester is told once that a change helped, also if two replicas find it", async () => {
  const request = await staged(elsewhere);
  await Promise.all([recordCheck(deps, request, verdict("better")), recordCheck(deps, request, verdict("better"))]);
  await recordCheck(deps, await current(store, request), { ...verdict("better"), closedAt: at });
  assert.deepEqual(
    (await notices(request)).map(({ to }) => to),
    [{ channelId: "C-elsewhere", thread: { ts: "1.5" } }],
  );
});

test("an improvement that does not last is corrected, and is not told a second time", async () => {
  const request = await staged(elsewhere);
  for (const kind of ["better", "same", "better"] as const)
    await recordCheck(deps, await current(store, request), verdict(kind));
  assert.deepEqual(
    (await notices(request)).map(({ message }) => message.summary.split(" after ")[0]),
    ["Better", "No longer better"],
  );
});

test("no change, and an improvement before somebody else's change, are only on the card", async () => {
  for (const found of [verdict("same"), verdict("unknown"), verdict("better", { isChangedSince: true })]) {
    const request = await staged(elsewhere);
    await recordCheck(deps, request, found);
    assert.deepEqual(await notices(request), []);
  }
});

test("Guarantee (policy): The message that a change helped has figures only where all readers may read them", async () => {
  const atCard = { askedIn: { channelId: verifying().card.channelId, ts: null } };
  const told = async (more: Partial<Request>, isOnCard = true) => {
    const request = await staged(more);
    await recordCheck(deps, request, verdict("better", { isOnCard }));
    return JSON.stringify((await notices(request)).map(({ message }) => message));
  };
  assert.match(await told(atCard), /31 %/);
  for (const text of [await told(elsewhere), await told(atCard, false), await told({ ...atCard, directTo: ["ann"] })]) {
    assert.match(text, /It is better\..*Show the figures/);
    assert.doesNotMatch(text, /31 %/);
  }
});
