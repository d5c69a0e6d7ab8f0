// Tests renewals, rotations and leaked credentials through the whole bot, with the printed RBAC.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { copyOf, portalPod, portalRights, portalSeed, reconcile } from "../../demo/secrets/portal.ts";
import { requestChange, sendCommand } from "../support/chat.ts";
import { linkOf, startLinkedTestEnv, viewBinding } from "../support/linked.ts";
import { accountUser, noRateLimit } from "../support/runbooks.ts";
import {
  controllerInputs,
  eventually,
  portalConfig,
  posted,
  type Round,
  renewWww,
  rotateDatabase,
  storeValue,
} from "../support/secret-story.ts";
import { ana, ben, finn, startTestEnv, writesOf } from "../support/test-env.ts";

async function startPortal(t: TestContext, rules: readonly object[] = []) {
  const testEnv = await startLinkedTestEnv(t, { config: (text) => portalConfig(text, rules), rbac: ["--all-verbs"] });
  const { objects } = testEnv.cluster;
  const rights = [...portalRights("oidc:readers", accountUser), viewBinding("oidc:operators", "portal")];
  for (const object of [...portalSeed(Date.now(), 10), ...rights]) objects.put(copyOf(object));
  testEnv.links.set(finn, linkOf("finn@acme.example", ["operators"]));
  const round: Round = (world) => reconcile(objects, world);
  round(controllerInputs("the-old-value"));
  await testEnv.startBot({ pace: noRateLimit });
  return { testEnv, objects, round };
}

test("certificates and Secrets, for people who can only read", async (t) => {
  const { testEnv, objects, round } = await startPortal(t);
  const written = () => writesOf(testEnv.cluster).map(({ path }) => path.split("/portal/")[1]);

  await t.test("a renewal is followed to the new certificate", () => renewWww(testEnv, round));

  await t.test("status reads no certificate, and shows none to whom the cluster would not", async () => {
    testEnv.cluster.forgetRequests();
    assert.match(await sendCommand(testEnv, ana, "status portal"), /partner-tls/);
    for (const _ of ["asked", "remembered"]) {
      const answer = await sendCommand(testEnv, finn, "status portal");
      assert.match(answer, /login/);
      assert.doesNotMatch(answer, /partner|ertificate/);
    }
    assert.deepEqual(
      testEnv.cluster.requests().filter(({ path, query }) => /secrets|certificates/.test(path) && !query.has("watch")),
      [],
    );
  });

  await t.test("one approval refreshes and restarts, and a pod that is left over fails the run", async () => {
    const pod = { namespace: "portal", name: "by-hand" };
    objects.put(copyOf({ apiVersion: "v1", kind: "Pod", metadata: pod, spec: portalPod }));
    objects.backdate({ kind: "Pod", ...pod }, Date.now() - 60_000);
    await rotateDatabase(testEnv, round, controllerInputs(), /“verify” failed: .* 1 pod may still use the old value/);
    assert.deepEqual(written(), ["externalsecrets/database", "deployments/login"]);
    await posted(testEnv, "#general", /by-hand\W+no controller\) started before/);
  });

  await t.test("nothing is restarted when the store fails", async () => {
    testEnv.cluster.forgetRequests();
    await rotateDatabase(
      testEnv,
      round,
      { ...controllerInputs(), store: {} },
      /could not get secret data from provider/,
    );
    assert.deepEqual(written(), ["externalsecrets/database"]);
    assert.match(
      await sendCommand(testEnv, ana, "secrets portal"),
      /3 found, 1 needs attention.*not synced from vault.*Refresh/s,
    );
  });

  await testEnv.stopBot();
  const all = JSON.stringify([testEnv.slack.calls(), testEnv.slack.ephemerals(ana), await testEnv.records()]);
  for (const value of [storeValue, btoa(storeValue)]) assert.ok(!all.includes(value));
  assert.deepEqual(testEnv.faults, []);
});

test("Guarantee (delivery): Rules on restarts, on changing Secrets and on reading Secrets also apply to the certificate and Secret commands", async (t) => {
  const { testEnv } = await startPortal(t, [
    { name: "no-restarts", when: { verbs: "restart" }, deny: "No restarts today." },
    { name: "no-keys", when: { risks: "secret-change", names: "www" }, deny: "No new keys." },
    { name: "hidden", when: { verbs: "describe", names: "partner-tls" }, deny: "Hidden." },
    { name: "no-applies", when: { verbs: "apply", groups: "payments-leads" }, deny: "Leads apply nothing." },
  ]);
  for (const text of [
    "refresh portal/database",
    "can-i refresh portal/externalsecret/database",
    "rotate portal/secret/database",
  ])
    assert.match(await sendCommand(testEnv, ben, text), /Leads apply nothing/, text);
  assert.match(await sendCommand(testEnv, ana, "rotate portal/secret/database"), /No restarts today/);
  for (const text of ["renew portal/www", "rotate portal/secret/www-tls"])
    assert.match(await sendCommand(testEnv, ana, text), /No new keys/);
  await eventually("the warning", async () => (await sendCommand(testEnv, ana, "status portal")).includes("www"));
  for (const verb of ["certificates", "secrets", "checks certificates", "status"]) {
    const answer = await sendCommand(testEnv, ana, `${verb} portal`);
    assert.match(answer, verb.includes("certificates") ? /www.*Renew/s : /www/);
    assert.doesNotMatch(answer, /partner/);
  }
});

test("Guarantee (delivery): Rules on “apply” also cover a certificate renewal, and rules on starting runbooks also cover a Secret rotation", async (t) => {
  const { testEnv } = await startPortal(t, [
    { name: "no-applies", when: { verbs: "apply", names: "www" }, deny: "Only by Git." },
    { name: "no-runs", when: { verbs: "run runbook" }, deny: "No runbooks today." },
  ]);
  assert.match(await sendCommand(testEnv, ana, "renew portal/www"), /Only by Git/);
  assert.match(await sendCommand(testEnv, ana, 'schedule "renew portal/www" cron 0 2 * * 1'), /Only by Git/);
  for (const verb of ["rotate", "can-i rotate"])
    assert.match(await sendCommand(testEnv, ana, `${verb} portal/secret/database`), /No runbooks today/);
});

test("Guarantee (delivery): A command, form or manifest that contains a credential is refused and reported, without repeating the credential", async (t) => {
  const testEnv = await startTestEnv(t);
  const { slack } = testEnv;
  await testEnv.startBot({ pace: noRateLimit });
  const token = `ghp_${"aB3".repeat(12)}`;
  for (const text of [`restart checkout because ${token}`, `status ${token}`, token])
    assert.match(await sendCommand(testEnv, ana, text), /command seems to contain a credential: GitHub token/);
  await slack.as(ana).command("#general", "/ops", "diff -n shop");
  await slack.waitForModal(ana);
  await slack
    .as(ana)
    .submit({ manifest: `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\ndata: { a: ${token} }` });
  await posted(testEnv, "#countersign-audit", /manifest seems to contain a credential: github in line 4/);
  await testEnv.press(ben, await requestChange(testEnv, finn, "restart checkout"), "open-approve");
  await slack.waitForModal(ben);
  await slack.as(ben).submit({ reason: token });
  await posted(testEnv, "#countersign-audit", /reason seems to contain a credential/);
  await sendCommand(testEnv, ana, `halt because ${token} has leaked`);
  await posted(testEnv, "#general", /Halt.*is done and verified/);
  await testEnv.stopBot();
  const records = await testEnv.records();
  assert.deepEqual(
    records.filter(({ details }) => details.refusal === "contains-credential").map(({ details }) => details.command),
    ["restart", "status", "a command", "diff", "approve", "halt"],
  );
  assert.equal(records.filter(({ code }) => code === "request.created" || code === "vote.cast").length, 2);
  assert.ok(!JSON.stringify([records, slack.calls(), slack.ephemerals(ana), testEnv.faults]).includes(token));
});
