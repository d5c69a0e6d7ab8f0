// Follows “Remove permanent access” to its end, and then works with only the rights that are left.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "../../cluster/until.ts";
import { openGuide, tableCommands } from "../guide/page.ts";
import { findRow } from "../guide/rows.ts";
import { addSettings } from "../guide/settings.ts";
import { password } from "../guide/shop.ts";
import { oldTag, startSignedInCompany } from "../guide/signed-in-company.ts";

const refused = /denied .*Slack/;

test("Guarantee (kubernetes): After the guide to remove permanent access, its table, the emergency and an upgrade all work", async (t) => {
  const company = await startSignedInCompany(t);
  const { run, say, waitFor, change, actAs, waitForBot, testBed } = company;
  const { follow, unfollowed } = openGuide(company);
  /** The API server takes a moment to load admission rules. */
  const waitForWrite = (expected: RegExp) =>
    until({ what: `a write that ends with ${expected}`, withinMs: 30_000, everyMs: 1_000 }, async () => {
      const printed = await run(`kubectl -n shop annotate --overwrite configmap/settings at=${Date.now()} || true`);
      return expected.test(printed) || undefined;
    });

  await follow("1. See who needs no approval");
  await waitFor(/Group oidc:sre can do anything/);
  await follow("2. Prepare two accounts");
  assert.match(await follow("3. Give people what replaces kubectl"), / 0 failed/);
  await follow("4. Warn for two weeks");
  await waitForWrite(/Warning: .*paste your kubectl.*annotated/s);
  assert.match(await follow("5. Remove the rights"), /^no$/m);
  await follow("6. Refuse");
  await follow("7. Keep it so");
  await run("! kubectl auth can-i list pods -n shop");
  actAs("ana");
  for (const right of ["get secrets", "patch deployments", "create pods --subresource=exec"])
    await run(`! kubectl auth can-i -n shop ${right}`);

  await t.test("checks bypass is complete, and lists the two accounts and no person", async () => {
    await say("ana: checks bypass production:");
    const answer = await waitFor(/ known, /);
    assert.match(answer, /Kept for emergencies: Group emergency-admins/);
    assert.match(answer, /Kept for upgrades: Service account kube-system\/countersign-installer/);
    assert.doesNotMatch(answer, /incomplete|Delete the binding|⛔/);
  });

  await t.test("even an admin writes nothing there, whatever its name or label", async () => {
    actAs("emergency");
    await waitForWrite(refused);
    const binding = "create rolebinding countersign:approved:mine --clusterrole=admin --user=me";
    const labels = "app.kubernetes.io/managed-by=countersign-rbac countersign.dev/grant=r-4k7m2qx";
    for (const command of [
      `${binding} --dry-run=client -o yaml | kubectl label --local -f - ${labels} -o yaml | kubectl create -f -`,
      "label rolebinding countersign:approved:scale countersign.dev/grant=r-4k7m2qx",
      "delete rolebinding countersign:approved:scale",
      "exec deployment/checkout -- true",
    ])
      assert.match(await run(`! kubectl -n shop ${command}`), refused);
  });

  await t.test("the bot's token can't change its roles, or act as one of the two accounts", async () => {
    const token = `"$(${testBed} -n countersign create token countersign)"`;
    const bot = `kubectl --kubeconfig installer.kubeconfig --token ${token}`;
    for (const [command, expected] of [
      ["label clusterrole countersign a=b", /Forbidden/],
      ["-n shop delete rolebinding countersign:approved:scale", refused],
      ["get nodes --as=emergency --as-group=emergency-admins", /cannot impersonate/],
      ["get nodes --as=system:serviceaccount:kube-system:countersign-installer", /cannot impersonate/],
    ])
      assert.match(await run(`! ${bot} ${command}`), expected);
  });

  actAs("ana");
  for (const command of tableCommands()) await t.test(command, () => findRow(command)(company, command));

  await t.test("the emergency, while the bot is down", async () => {
    await run(`${testBed} -n countersign scale deployment/countersign --replicas=0
${testBed} -n countersign wait --for=delete pod -l app.kubernetes.io/name=countersign --timeout=2m`);
    actAs("emergency");
    await follow("In an emergency");
    actAs("ana");
    await waitForWrite(/annotated/);
    await run("kubectl -n shop exec deployment/checkout -- true");
    actAs("emergency");
    await run("kubectl -n countersign scale deployment/countersign --replicas=1");
    await waitForBot();
    await follow("Afterwards");
    await waitForWrite(refused);
  });

  await t.test("an upgrade that adds a verb's binding, under enforcement", async () => {
    const rules = [{ name: "on-call", when: { verbs: ["helm test"] } }];
    addSettings(join(company.cwd, "countersign.yaml"), { policy: { rules } });
    const readBinding = "kubectl -n shop get rolebinding countersign:approved:helm-test";
    actAs("ana");
    await run(`! ${readBinding}`);
    await follow("Upgrade");
    await company.follow("operate/upgrade", "Prepare");
    await company.follow("operate/upgrade", "With the chart");
    await waitForBot();
    await follow("After an upgrade");
    assert.match(await company.follow("operate/upgrade", "Check it"), / 0 failed/);
    actAs("ana");
    await run(readBinding);
    assert.ok(!(await run("kubectl -n countersign get deployments -o wide")).includes(oldTag));
    await change("scale checkout 1 because the upgrade is done");
    await change("policy apply because we want the report");
    actAs("emergency");
    await waitForWrite(refused);
  });

  assert.ok(!company.everything().includes(password));
  assert.deepEqual([...unfollowed], []);
});
