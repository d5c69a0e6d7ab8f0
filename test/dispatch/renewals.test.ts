// Tests that links which keep failing do not keep others from being renewed.
import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { hourMs } from "../../src/core/time/duration.ts";
import { startRenewals } from "../../src/dispatch/sign-in/renewals.ts";
import { makeLinkCache } from "../../src/identity/link-cache.ts";
import { silent, temporaryStore } from "../store/samples.ts";

test("a link behind a hundred failing ones is renewed", async (t) => {
  const issuer = "https://id.example.test";
  const signedInAt = Date.now();
  const store = await temporaryStore(t, {});
  await store.transact(async (tx) => {
    for (let index = 100; index <= 200; index++) {
      const times = { linkedAt: signedInAt + index, seenAt: signedInAt, steppedUpAt: null };
      const link = { issuer, subject: `s${index}`, claims: {}, groups: [], ...times, renewal: "on" };
      const stored = {
        id: `l${index}`,
        account: { teamId: "T1", userId: `U${index}` },
        endedAt: null,
        revision: 1,
        link,
      };
      await tx.links.insert(stored);
      await tx.refreshTokens.put(stored, { token: stored.id, claimedUntil: 0 });
    }
  });
  let [now, rounds] = [signedInAt + 7 * hourMs, 0];
  const enough = Promise.withResolvers<void>();
  const wait = async (ms: number, signal: AbortSignal): Promise<void> => {
    now += ms;
    if (++rounds < 15) return;
    enough.resolve();
    await once(signal, "abort");
  };
  const renew = async (refreshToken: string) =>
    refreshToken === "l200"
      ? { kind: "renewed", claims: {}, groups: [], refreshToken }
      : { kind: "failed", message: "No.", refreshToken };
  const config = { provider: { issuer }, groupMaxAgeMs: 12 * hourMs, renewGroupsForMs: 720 * hourMs };
  const linkCache = makeLinkCache(await store.links.all(), issuer);
  const renewals = startRenewals({
    store,
    linkCache,
    clock: { now: () => now, wait },
    log: silent,
    channels: { audit: "C0AUDIT01" },
    nudge: () => undefined,
    signIn: { config, provider: { issuer, renew } },
    accepted: () => config,
  });
  await enough.promise;
  await renewals.stop();
  assert.deepEqual(
    linkCache.renewing().flatMap(({ id, link }) => (link.renewedAt === undefined ? [] : [id])),
    ["l200"],
  );
});
