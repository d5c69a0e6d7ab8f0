// Tests the renewal of groups on a real store: rotation, two replicas, crashes, and every way in which a token ends.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { IdentityConfig } from "../../../src/core/config/config.ts";
import { asGroupName } from "../../../src/core/ids.ts";
import type { Person } from "../../../src/core/person.ts";
import { type Store, StoreUnavailable } from "../../../src/core/ports/store.ts";
import { isRefusal, refuse } from "../../../src/core/refusal.ts";
import { dayMs, hourMs, minuteMs } from "../../../src/core/time/duration.ts";
import { renewLink } from "../../../src/dispatch/sign-in/renew.ts";
import { startRenewals } from "../../../src/dispatch/sign-in/renewals.ts";
import { hashOf } from "../../../src/dispatch/sign-in/secrets.ts";
import { makeLinkCache } from "../../../src/identity/link-cache.ts";
import { silent } from "../../store/samples.ts";
import { pause } from "../../support/pause.ts";
import { scriptedProvider } from "../../support/scripted-provider.ts";
import { ana, bob, issuer, startSignInHarness } from "./sign-in-harness.ts";

const settings = { issuer, groupMaxAgeMs: 12 * hourMs, renewGroupsForMs: 2 * dayMs };
const config = { ...settings, provider: { issuer } } as unknown as IdentityConfig;
const groups = ["sre", "dba"].map((name) => ({
  name: asGroupName(name),
  members: [],
  slackUserGroup: null,
  idpGroups: [name],
}));

/** Ana has just signed in, in the groups sre and dba. */
async function signedIn(t: TestContext) {
  const bench = await startSignInHarness(t, groups, { renewGroupsForMs: settings.renewGroupsForMs });
  const { store, clock, company, book } = bench;
  const signIn = async () => {
    bench.signsIn(ana, "ana", { groups: ["sre", "dba"] });
    assert.equal((await bench.wholeWay(bench.browser(), await bench.login(ana))).status, 200);
  };
  await signIn();
  const [first = assert.fail()] = await store.links.all();
  const logged: unknown[] = [];
  const log = { ...silent, warn: (...said: readonly unknown[]) => void logged.push(said) };
  const deps = { store, clock, log, linkCache: book, channels: { audit: "C0AUDIT01" }, nudge: () => undefined };
  const renewing = { ...deps, provider: company, settings, stopping: new AbortController().signal };
  const person = async (userId = ana): Promise<Person> => {
    const found = await bench.people.person(userId);
    return isRefusal(found) ? assert.fail(found.message) : found;
  };
  return {
    bench,
    company,
    deps,
    logged,
    first,
    person,
    signIn,
    pass: (ms: number) => clock.set(clock.now() + ms),
    renew: (more: Partial<typeof renewing> = {}) => renewLink({ ...renewing, ...more }, first.id),
    held: () => store.transact(async (tx) => tx.refreshTokens.get((await tx.links.get(first.id)) ?? first)),
    lastEvent: async () => (await bench.events()).at(-1),
  };
}

async function until(isSo: () => boolean): Promise<void> {
  for (const giveUpAt = Date.now() + 20_000; !isSo(); await pause())
    if (Date.now() > giveUpAt) assert.fail(String(isSo));
}

test("Guarantee (sign-in): A renewal replaces the groups, but neither the time nor the strength of the sign-in", async (t) => {
  const { company, person, pass, renew, first, lastEvent } = await signedIn(t);
  pass(5 * hourMs);
  assert.equal(await renew(), "skipped");
  pass(hourMs);
  assert.equal(await renew(), "renewed");
  assert.equal((await lastEvent())?.code, "identity.linked", "nothing changed, so nothing is recorded");
  company.groupsNow.set("ana", ["sre"]);
  pass(11 * hourMs);
  assert.deepEqual((await person()).groups, ["sre", "dba"]);
  assert.equal(await renew(), "renewed");
  const { groups, assurance, link, isLapsed } = await person();
  assert.deepEqual([groups, assurance, isLapsed], [["sre"], "linked", undefined]);
  assert.deepEqual([link?.seenAt, link?.steppedUpAt], [first.link.seenAt, null]);
  const { code, details } = (await lastEvent()) ?? assert.fail();
  assert.deepEqual([code, details.groups], ["identity.renewed", ["sre"]]);
});

test("Guarantee (sign-in): A refresh token is stored only encrypted, and never reaches the audit log or the log", async (t) => {
  const { bench, company, pass, renew, held, logged } = await signedIn(t);
  const files = () => readdirSync(bench.directory).filter((file) => file.startsWith("store.db"));
  const atRest = () => files().map((file) => readFileSync(join(bench.directory, file), "latin1"));
  const seen = atRest();
  pass(6 * hourMs);
  await renew();
  assert.ok(company.refreshTokens.has((await held())?.token ?? ""));
  seen.push(...atRest());
  company.refreshTokens.clear();
  pass(6 * hourMs);
  await renew();
  const all = [...seen, ...atRest(), JSON.stringify([logged, await bench.events()])].join();
  assert.equal(company.renewals.length, 2);
  for (const token of company.renewals)
    for (const form of ["utf8", "hex", "base64"] as const) assert.ok(!all.includes(Buffer.from(token).toString(form)));
});

test("while the provider is down the groups last their time and the token stays; invalid_grant ends both at once", async (t) => {
  const { bench, company, person, pass, renew, held, lastEvent, signIn } = await signedIn(t);
  company.fault = refuse("sign-in-unavailable", "Example IdP did not answer in time.", "Try again.");
  pass(6 * hourMs);
  assert.deepEqual([await renew(), await renew()], ["failed", "skipped"]);
  assert.deepEqual((await person()).groups, ["sre", "dba"]);
  pass(6 * hourMs);
  assert.deepEqual([await renew(), (await person()).groups], ["failed", []]);
  company.fault = null;
  pass(2 * minuteMs);
  assert.deepEqual([await renew(), (await person()).groups], ["renewed", ["sre", "dba"]]);

  company.refreshTokens.clear();
  pass(6 * hourMs);
  assert.deepEqual([await renew(), (await person()).groups, await held()], ["refused", [], null]);
  assert.match(bench.identity.groupSources(await person()).tooOld ?? "", /did not renew them\. To sign in again/);
  assert.match(
    JSON.stringify(await lastEvent()),
    /identity\.unrenewed.*invalid_grant|invalid_grant.*identity\.unrenewed/,
  );
  await signIn();
  pass(6 * hourMs);
  assert.deepEqual([await renew(), (await person()).groups], ["renewed", ["sre", "dba"]]);
});

test("Guarantee (sign-in): Replicas send each refresh token to the provider only once", async (t) => {
  const { bench, company, pass, renew } = await signedIn(t);
  const linkCache = makeLinkCache(await bench.store.links.all(), issuer);
  for (let round = 1; round <= 3; round += 1) {
    pass(6 * hourMs);
    assert.deepEqual((await Promise.all([renew(), renew({ linkCache })])).toSorted(), ["renewed", "skipped"]);
    assert.equal(await renew({ linkCache }), "skipped");
  }
  assert.deepEqual([company.renewals.length, new Set(company.renewals).size], [3, 3]);
});

test("a process that dies before it stores the answer costs one sign-in; a store that is down for a moment costs none", async (t) => {
  const { bench, company, person, pass, renew } = await signedIn(t);
  let failures = 0;
  const transact: Store["transact"] = (work) =>
    failures-- > 0 ? Promise.reject(new StoreUnavailable("the disk hangs")) : bench.store.transact(work);
  company.beforeAnswer = async () => {
    failures = 2;
  };
  pass(6 * hourMs);
  const clock = { ...bench.clock, wait: async () => undefined };
  assert.equal(await renew({ store: { ...bench.store, transact }, clock }), "renewed");

  company.beforeAnswer = () => Promise.reject(new Error("killed"));
  pass(6 * hourMs);
  await assert.rejects(renew(), /killed/);
  company.beforeAnswer = async () => undefined;
  assert.equal(await renew(), "skipped");
  pass(2 * minuteMs);
  assert.deepEqual([await renew(), (await person()).isLapsed], ["refused", true]);
});

test("an answer that a logout or a new sign-in has overtaken changes nothing", async (t) => {
  const { bench, company, person, pass, renew, held, signIn } = await signedIn(t);
  company.groupsNow.set("ana", []);
  company.beforeAnswer = signIn;
  pass(6 * hourMs);
  await renew();
  assert.deepEqual(
    [(await person()).groups, (await held())?.token],
    [["sre", "dba"], [...company.refreshTokens.keys()].at(-1)],
  );
  company.refreshTokens.delete([...company.refreshTokens.keys()][0] ?? "");
  company.beforeAnswer = async () => void (await bench.identity.logOut(await person()));
  pass(6 * hourMs);
  await renew();
  assert.deepEqual([(await person()).subject, await held(), company.refreshTokens.size], [null, null, 0]);
});

test("Guarantee (sign-in): Logout and unlink erase the refresh token and revoke it, and do not wait for the provider", async (t) => {
  for (const isOwn of [true, false]) {
    const { bench, company, person, pass, renew, held } = await signedIn(t);
    pass(6 * hourMs);
    // By another replica, so this one's copy of the link is out of date.
    await renew({ linkCache: makeLinkCache(await bench.store.links.all(), issuer) });
    const token = (await held())?.token;
    const revoked: string[] = [];
    company.revoke = (sent) => new Promise(() => revoked.push(sent));
    const ended = await (isOwn
      ? bench.identity.logOut(await person())
      : bench.identity.unlink(ana, await person(bob), null));
    assert.deepEqual([isRefusal(ended), await held(), revoked], [false, null, [token]]);
  }
});

test("Guarantee (sign-in): Renewed groups expire when the sign-in is as old as renewGroupsFor", async (t) => {
  const { bench, company, deps, person, pass, renew, held } = await signedIn(t);
  pass(2 * dayMs - 1);
  await renew();
  assert.deepEqual((await person()).groups, ["sre", "dba"]);
  pass(1);
  assert.deepEqual((await person()).groups, []);
  assert.match(bench.identity.groupSources(await person()).tooOld ?? "", /renewed for 2 days after a sign-in/);
  await startRenewals({ ...deps, signIn: { config, provider: company }, accepted: () => config }).stop();
  assert.deepEqual([await held(), company.refreshTokens.size], [null, 0]);
});

test("Guarantee (sign-in): Switching renewal off or changing the issuer erases the refresh tokens, and none goes to another issuer", async (t) => {
  const { renewGroupsForMs: _, ...off } = config;
  const moved = { ...config, provider: { ...config.provider, issuer: "https://new.example.test" } };
  const other = scriptedProvider(moved.provider.issuer, "New IdP");
  // Each is the settings that the bot started with, those that were accepted later, and whether it can revoke.
  const cases = [
    [off, off, true],
    [config, moved, true],
    [config, null, true],
    [moved, moved, false],
    [null, null, false],
  ] as const;
  for (const [started, accepted, isRevoked] of cases) {
    const { company, deps, held, lastEvent } = await signedIn(t);
    const signIn = started === null ? null : { config: started, provider: started === moved ? other : company };
    await startRenewals({ ...deps, signIn, accepted: () => accepted }).stop();
    assert.deepEqual([await held(), company.refreshTokens.size], [null, isRevoked ? 0 : 1]);
    assert.equal((await lastEvent())?.code, "identity.unrenewed");
  }
  assert.deepEqual([other.revoked, other.renewals], [[], []]);
});

test("the loop renews what is due, erases what an abandoned sign-in held, and stores an answer that is on its way at a stop", async (t) => {
  const { bench, company, deps, pass, held } = await signedIn(t);
  bench.signsIn(bob, "bob");
  const browser = bench.browser();
  const url = await bench.login(bob);
  await browser.click(await browser.open(url));
  const abandoned = async () =>
    (await bench.store.signIns.byLink(hashOf(new URL(url).searchParams.get("s") ?? "")))?.half;
  assert.ok((await abandoned())?.proven?.refreshToken);
  const answer = Promise.withResolvers<void>();
  company.beforeAnswer = () => answer.promise;
  pass(6 * hourMs);
  const renewals = startRenewals({ ...deps, signIn: { config, provider: company }, accepted: () => config });
  await until(() => company.renewals.length === 1);
  const stopped = renewals.stop();
  answer.resolve();
  await stopped;
  assert.deepEqual([company.refreshTokens.get((await held())?.token ?? ""), await abandoned()], ["ana", null]);
});
