// Tests that of several replicas on one PostgreSQL database, exactly one sends a refresh token.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AccountLink } from "../../src/core/records/sign-in.ts";
import { dayMs, hourMs } from "../../src/core/time/duration.ts";
import { renewLink } from "../../src/dispatch/sign-in/renew.ts";
import { makeLinkCache } from "../../src/identity/link-cache.ts";
import { freshDatabase, storeAt } from "../postgres/fresh.ts";
import { scriptedProvider } from "../support/scripted-provider.ts";
import { manualClock, silent, temporaryDirectory } from "./samples.ts";

test("of three replicas that find the same renewal due, one asks the provider, twenty times in a row", async (t) => {
  const [url, directory, clock] = [await freshDatabase(t), temporaryDirectory(t), manualClock()];
  const first = await storeAt(t, url, { directory });
  const stores = [first, await storeAt(t, url, { directory }), await storeAt(t, url, { directory })];
  const issuer = "https://id.example.test";
  const provider = scriptedProvider(issuer, "Example IdP");
  provider.refreshTokens.set("first", "ana");
  const times = { linkedAt: clock.now(), seenAt: clock.now(), steppedUpAt: null };
  const link: AccountLink = {
    id: "1",
    account: { enterpriseId: null, teamId: "T1", userId: "U1" },
    link: { issuer, subject: "ana", claims: {}, groups: ["sre"], renewal: "on", ...times },
    endedAt: null,
    revision: 1,
  };
  await first.transact(async (tx) => {
    await tx.links.insert(link);
    await tx.refreshTokens.put(link, { token: "first", claimedUntil: 0 });
  });
  const settings = { issuer, groupMaxAgeMs: 12 * hourMs, renewGroupsForMs: 30 * dayMs };
  const shared = { clock, provider, settings, log: silent, channels: { audit: "C1" }, nudge: () => undefined };
  const { signal: stopping } = new AbortController();
  for (let round = 1; round <= 20; round += 1) {
    clock.set(clock.now() + 6 * hourMs);
    const tries = stores.map((store) =>
      renewLink({ ...shared, store, stopping, linkCache: makeLinkCache([], issuer) }, "1"),
    );
    assert.deepEqual((await Promise.all(tries)).toSorted(), ["renewed", "skipped", "skipped"]);
  }
  assert.equal(new Set(provider.renewals).size, 20);
});
