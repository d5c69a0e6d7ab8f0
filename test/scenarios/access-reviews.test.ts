// Tests an access review through the whole bot, and its outcome in the auditor's bundle.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { auditCommand } from "../../src/audit/cli.ts";
import { unzip } from "../../src/audit/evidence/zip.ts";
import { isDefaultBinding } from "../../src/features/access-reviews/model/gather.ts";
import {
  approve,
  cardOf,
  messageText,
  requestAndComplete,
  requestIn,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import {
  clusterName,
  clusterNamesOf,
  grantAndApprove,
  startGrantsEnv,
  waitForDirectMessage,
} from "../support/grants.ts";
import { declareIncident } from "../support/incidents.ts";
import { accountUser, grantAccountRights, noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { errorsOf, withFastTime } from "../support/scenario-steps.ts";
import { ana, ben, dev, eve, finn, slackViolationsOf, writesOf } from "../support/test-env.ts";

const hour = 3_600_000;
const rbac = "rbac.authorization.k8s.io";
const pinned = { name: "pinned", when: { verbs: "delete", names: "pinned" }, deny: "It stays." };

async function arrive(t: TestContext) {
  const here = await startGrantsEnv(t, withRunbooks({}, [pinned]), () => ({ pace: noRateLimit }));
  const { testEnv } = here;
  const bind = (name: string, subject: string, kind = "User") =>
    testEnv.cluster.objects.put({
      apiVersion: `${rbac}/v1`,
      kind: "RoleBinding",
      metadata: { namespace: "books", name },
      roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "view" },
      subjects: [{ apiGroup: rbac, kind, name: subject }],
    });
  testEnv.cluster.objects.put({ apiVersion: "v1", kind: "Namespace", metadata: { name: "books" } });
  const isBound = (name: string) =>
    testEnv.cluster.objects.get({ kind: "RoleBinding", namespace: "books", name }) !== undefined;
  const start = async (group: string, unanswered: string) => {
    await requestAndComplete(testEnv, ana, `access review start ${group} -n books for 2h --unanswered ${unanswered}`);
    const asked = messageText(await waitForDirectMessage(here, finn, /for you to answer/));
    return { asked, id: /ar-[0-9a-f]{6}/.exec(asked)?.[0] };
  };
  return { ...here, bind, isBound, start };
}

test("Guarantee (delivery): Nobody reviews their own access, and revoking access in a review needs the usual approvals", async (t) => {
  const here = await arrive(t);
  const { testEnv, clock, bind, isBound } = here;
  bind("a-finn", clusterName(finn));
  bind("b:left", "left@acme.example");
  bind("c-changes", "old@acme.example");
  const grant = await grantAndApprove(here, `grant <@${dev}> read-logs on books for 4h because of a bug`, [ben]);
  const { id, asked } = await here.start("platform", "revoke");
  assert.match(asked, /3 for you to answer.*without an answer is revoked/s);
  assert.match(
    await sendCommand(testEnv, finn, "access review"),
    /has read-logs.*b:left gives view to User left.*Not shown: 1/s,
  );
  assert.match(await sendCommand(testEnv, ben, `access review keep ${id}-1`), /Only members of platform/);
  assert.match(await sendCommand(testEnv, ana, `access review keep ${id}-1`), /you hold or requested/);
  assert.match(await sendCommand(testEnv, finn, `access review keep ${id}-2`), /you hold or requested/);
  assert.match(await sendCommand(testEnv, ana, "access review stop"), /your own access waits/);
  assert.match(await sendCommand(testEnv, ana, `access review keep ${id}-2 because =he needs it`), /Kept/);
  assert.match(await sendCommand(testEnv, ana, `access review revoke ${id}-2`), /already answered: kept/);
  bind("c-changes", "new@acme.example");
  await sendCommand(testEnv, finn, `access review revoke ${id}-4`);
  await waitForDirectMessage(here, finn, /is not revoked:.*changed after the review began/);
  await sendCommand(testEnv, finn, `access review revoke ${id}-3 because she left`);
  const waits = await waitForDirectMessage(here, finn, /-3 is /);
  const card = await cardOf(testEnv, requestIn(waits.text));
  assert.equal(isBound("b:left"), true);
  await testEnv.stopBot();
  await testEnv.startBot({ clock, clusterNamesOf, pace: noRateLimit });
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  await testEnv.idle();
  clock.jump(hour);
  await waitForDirectMessage(here, finn, /Reminder of access review/);
  await testEnv.idle();
  clock.jump(hour);
  await withFastTime(clock, waitForDirectMessage(here, ana, /is over: 1 kept, 1 not revoked, 2 revoked/));
  assert.deepEqual(["a-finn", "b:left", "c-changes", `countersign-grant-${grant}`].map(isBound), [
    true,
    false,
    true,
    false,
  ]);
  await testEnv.stopBot();
  assert.deepEqual([errorsOf(testEnv), slackViolationsOf(testEnv.slack)], [[], []]);

  const path = (name: string) => join(testEnv.directory, name);
  await testEnv.exportLog(path("log"));
  const key = path("data/keys/audit.vkey");
  const period = ["--from", "2020-01-01", "--until", "2999-01-01"];
  const made = await auditCommand(["bundle", ...period, "--log", path("log"), "--out", path("e.zip")], {
    lines: null,
    checkpoints: path("checkpoints"),
    key,
    signingKey: path("data/keys/audit.pem"),
  });
  assert.equal(made.exitCode, 0, made.output);
  const checked = await auditCommand(["check-bundle", path("e.zip"), "--key", key], {
    lines: null,
    checkpoints: null,
    key: null,
  });
  assert.match(checked.output, /is intact.*The log begins at.*The signed log ends at/s);
  const files = await unzip(readFileSync(path("e.zip")));
  assert.match(
    String(files?.get("access-reviews.csv")),
    /"keep","kept","'=he needs it".*"revoke","revoked","nobody answered in time"/s,
  );
  assert.match(String(files?.get("changes.csv")), /U0FINN001\)","Delete RoleBinding.*U0BEN0001\)","done"/);
});

test("where silence keeps access, nothing is written and the item is recorded as unanswered", async (t) => {
  const here = await arrive(t);
  const { testEnv, clock, bind } = here;
  bind("all", "acme:engineers", "Group");
  bind("other", "other@acme.example");
  assert.match(
    await sendCommand(testEnv, ana, "access review start platform"),
    /Choose what happens without an answer/,
  );
  assert.match(
    await sendCommand(testEnv, ana, "access review start nobody --unanswered keep"),
    /There is no group “nobody”.*start GROUP --unanswered keep/s,
  );
  const { id } = await here.start("engineers", "keep");
  assert.match(
    await sendCommand(testEnv, ana, "access review start platform --unanswered keep"),
    /only one runs at a time/,
  );
  assert.match(await sendCommand(testEnv, finn, `access review keep ${id}-1`), /you hold or requested/);
  assert.match(await sendCommand(testEnv, eve, `access review keep ${id}-2`), /doesn't know who you are/);
  assert.match(await sendCommand(testEnv, finn, "access review stop"), /and access admins can stop/);
  await testEnv.idle();
  clock.jump(2 * hour);
  await waitForDirectMessage(here, ana, /is over: 2 unanswered/);
  await requestAndComplete(testEnv, ana, "access review start payments-leads -n books --unanswered revoke");
  const invitation = await waitForDirectMessage(here, ben, /without an answer is revoked/);
  await testEnv.press(ben, invitation, "run-command");
  const list = await testEnv.slack.waitForMessage((one) => messageText(one).includes("other@acme.example"), 60_000);
  await testEnv.press(ben, list, "run-command");
  await testEnv.slack.waitForMessage(({ text }) => text.includes("Kept: "), 60_000);
  assert.match(await sendCommand(testEnv, eve, "access review stop"), /is stopped/);
  await waitForDirectMessage(here, ana, /is over: 1 kept, 1 unanswered.*stopped it/);
  assert.deepEqual(writesOf(testEnv.cluster), []);
});

test("Guarantee (delivery): Revocations at an access review's deadline run under no person's identity, and a review shows only a private grant's id", async (t) => {
  const here = await arrive(t);
  const { testEnv, clock, bind, isBound } = here;
  testEnv.cluster.objects.put({
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRoleBinding",
    metadata: { name: "revoker" },
    roleRef: { apiGroup: rbac, kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ apiGroup: rbac, kind: "User", name: accountUser }],
  });
  grantAccountRights(testEnv);
  bind("left", "left@acme.example");
  bind("pinned", "left@acme.example");
  const { room } = await declareIncident(testEnv, "a leak --private");
  await testEnv.slack.as(ana).command(room, "/ops", `grant <@${dev}> read-logs on books for 4h because of the heron`);
  const asked = await waitForDirectMessage(here, ben, /waits to be approved/);
  await testEnv.idle();
  await approve(testEnv, ben, asked);
  await waitForCardText(testEnv, asked, /is done and verified/);
  await here.start("platform", "revoke");
  const list = await sendCommand(testEnv, finn, "access review");
  assert.match(list, /Grant r-\w+ of inc-/);
  assert.doesNotMatch(list, /read-logs|heron|dev@/);
  await testEnv.idle();
  clock.jump(2 * hour);
  const card = await testEnv.card(({ text }) => /Delete RoleBinding.*waits to be approved/.test(text));
  assert.match(messageText(card), /as the account runbooks/);
  assert.equal(isBound("left"), true);
  await testEnv.idle();
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  await withFastTime(clock, waitForDirectMessage(here, ana, /is over: 1 not revoked, 2 revoked/));
  const deletions = writesOf(testEnv.cluster).filter(({ path }) => path.endsWith("/left"));
  assert.deepEqual(
    deletions.map(({ impersonated }) => impersonated?.user),
    [accountUser],
  );
  await testEnv.stopBot();
  assert.equal((await testEnv.records()).find(({ code }) => code === "grant.ending")?.actor, null);
});

test("a binding with the label of Kubernetes' defaults is reviewed if it gives more than those do", () => {
  const isLeftOut = (role: string, group: string, namespace = "") =>
    isDefaultBinding({
      metadata: { namespace, labels: { "kubernetes.io/bootstrapping": "rbac-defaults" } },
      roleRef: { name: role },
      subjects: [{ kind: "Group", name: group }],
    });
  assert.ok(isLeftOut("cluster-admin", "system:masters"));
  assert.ok(isLeftOut("system:discovery", "system:authenticated"));
  for (const role of ["cluster-admin", "system:node"])
    for (const group of ["authenticated", "unauthenticated", "serviceaccounts", "serviceaccounts:shop"])
      assert.ok(!isLeftOut(role, `system:${group}`), `${role} ${group}`);
  assert.ok(!isLeftOut("admin", "system:nodes", "shop"));
});
