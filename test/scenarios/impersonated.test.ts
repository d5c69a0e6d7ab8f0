// Tests that the bot acts with the requester's own cluster rights, and that an approval adds one group.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "../../demo/cluster/json.ts";
import type { RequestEntry } from "../../demo/cluster/request-log.ts";
import { approve, oneApproval, requestChange, sendCommand, waitForCardText } from "../support/chat.ts";
import { linkOf, startLinkedTestEnv, viewBinding } from "../support/linked.ts";
import { until } from "../support/scenario-steps.ts";
import { ana, ben, eve, writesOf } from "../support/test-env.ts";

const asks = { config: oneApproval };
const bound = (entry: RequestEntry) => entry.impersonated?.groups.filter((group) => group !== "system:authenticated");

test("with the printed rights, who can only read carries out what was approved, as themselves", async (t) => {
  const testEnv = await startLinkedTestEnv(t, asks);
  await testEnv.startBot();
  await sendCommand(testEnv, ana, "status shop");
  const pods = await sendCommand(testEnv, ana, "get pods");
  assert.match(pods, /cart-[\s\S]*You may list them only in shop\./);
  assert.doesNotMatch(pods, /postgres|kube-system/);
  assert.match(await sendCommand(testEnv, ana, "get secrets"), /at the cluster scope/);
  testEnv.cluster.forgetRequests();
  const card = await requestChange(testEnv, ana, "restart shop/cart because of the leak");
  const planned = testEnv.cluster.requests().length;
  await approve(testEnv, ben, card);
  await waitForCardText(testEnv, card, /is done and verified/);
  const calls = testEnv.cluster.requests().filter((entry) => entry.user !== "admin");
  const [write, ...more] = writesOf(testEnv.cluster).filter((entry) => entry.user === "countersign");
  assert.equal(more.length, 0);
  assert.ok(write !== undefined && write.code === 200);
  const request = /r-[0-9a-z]{7}/.exec(write.userAgent)?.[0] ?? "";
  assert.deepEqual(write.impersonated, {
    user: "oidc:ana@acme.example",
    uid: "",
    groups: ["oidc:readers", "countersign:approved:restart", "system:authenticated"],
    extra: { "countersign.dev/request": [request] },
  });
  const dryRuns = calls.filter((entry) => entry.query.has("dryRun"));
  assert.ok(dryRuns.length >= 2 && dryRuns.every((entry) => bound(entry)?.includes("countersign:approved:restart")));
  const reads = testEnv.cluster
    .requests()
    .slice(0, planned)
    .filter((entry) => entry.method === "GET" && entry.impersonated !== undefined);
  assert.ok(
    reads.length > 0 && reads.every((entry) => bound(entry)?.join() === "oidc:readers"),
    "what is read for a plan carries no role",
  );
  const own = calls.filter((entry) => entry.impersonated === undefined).map((entry) => entry.path);
  const shared =
    /^\/version$|^\/(api|apis)(\/[a-z0-9.]+)?$|\/subjectaccessreviews$|\/(pods|nodes|deployments|statefulsets|daemonsets|namespaces|namespaces\/kube-system)$/;
  assert.deepEqual(
    own.filter((path) => !shared.test(path)),
    [],
    "the bot itself only keeps what all share",
  );
});

test("what the approved group was not given is refused when asked, with what to ask for, and nothing is written", async (t) => {
  const testEnv = await startLinkedTestEnv(t, asks);
  testEnv.links.set(ana, linkOf("ana@acme.example", ["operators"]));
  const { startBot, cluster } = testEnv;
  await startBot();
  cluster.objects.put(viewBinding("oidc:operators", "data"));
  const [set] = cluster.objects.list("StatefulSet", "data");
  const answer = await sendCommand(testEnv, ana, `restart data/${set?.metadata.name}`);
  assert.match(
    answer,
    /oidc:ana@acme\.example may not patch statefulsets\.apps in data of cluster production, even with the approved group countersign:approved:restart/,
  );
  assert.match(answer, /countersign rbac --cluster production again\. It needs data among any --namespaces/);
  assert.deepEqual(writesOf(cluster), []);
});

test("whoever has not signed in is refused, and may still ask for help", async (t) => {
  const testEnv = await startLinkedTestEnv(t);
  await testEnv.startBot();
  for (const command of ["status", "get pods -n shop", "restart shop/cart", "history shop/cart"])
    assert.match(
      await sendCommand(testEnv, eve, command),
      /^.* is not signed in, so the bot can't act as them on production/,
      command,
    );
  assert.match(await sendCommand(testEnv, eve, "help"), /restart/);
});

test("rights, or the link, that go between approval and execution stop it before it is claimed", async (t) => {
  const testEnv = await startLinkedTestEnv(t, asks);
  const { cluster, links } = testEnv;
  await testEnv.startBot();
  await sendCommand(testEnv, ana, "halt because of a test");
  const [first, second] = [
    await requestChange(testEnv, ana, "restart shop/cart"),
    await requestChange(testEnv, ben, "restart shop/search"),
  ];
  await approve(testEnv, ben, first);
  await approve(testEnv, ana, second);
  cluster.objects.delete({ kind: "RoleBinding", namespace: "shop", name: "countersign:approved:restart" });
  links.delete(ben);
  const letGo = await requestChange(testEnv, eve, "unhalt because it was a test");
  await approve(testEnv, ben, letGo);
  assert.match(
    await waitForCardText(testEnv, first, /was not started|refused|ended|failed/),
    /Nothing was changed: oidc:ana@acme\.example may not patch statefulsets\.apps in shop/,
  );
  assert.match(
    await waitForCardText(testEnv, second, /was not started|refused|ended|failed/),
    /Nothing was changed: .* is not signed in/,
  );
  await testEnv.stopBot();
  const codes = (await testEnv.records()).filter((record) => record.code === "execution.refused");
  assert.equal(codes.length, 2);
  assert.deepEqual(writesOf(cluster), []);
});

test("groups that are too old are sent to no cluster: reads say that they go without them, changes wait for a login", async (t) => {
  const testEnv = await startLinkedTestEnv(t, asks);
  const { cluster, lapsed } = testEnv;
  await testEnv.startBot();
  await sendCommand(testEnv, ana, "halt because of a test");
  const waiting = await requestChange(testEnv, ana, "restart shop/cart");
  await approve(testEnv, ben, waiting);
  lapsed.add(ana);
  cluster.forgetRequests();
  const own: JsonObject = { ...viewBinding("oidc:ana@acme.example", "data") };
  const [{ apiGroup }] = own.subjects as [{ apiGroup: string }];
  cluster.objects.put({ ...own, subjects: [{ apiGroup, kind: "User", name: "oidc:ana@acme.example" }] });

  const seen = await sendCommand(testEnv, ana, "get pods -n data");
  assert.match(seen, /Your groups have expired, so this answer is without them/);
  const refused = await sendCommand(testEnv, ana, "get pods -n shop");
  assert.match(refused, /^Your groups have expired[\s\S]*sign in again[\s\S]*\/ops login/);
  const changed = await sendCommand(testEnv, ana, "restart shop/search");
  assert.match(changed, /The groups of .* from the identity provider have expired[\s\S]*\/ops login/);
  const sent = () =>
    cluster
      .requests()
      .filter((entry) => entry.impersonated?.user === "oidc:ana@acme.example")
      .flatMap(bound);
  assert.deepEqual(sent(), []);

  const letGo = await requestChange(testEnv, eve, "unhalt because it was a test");
  await approve(testEnv, ben, letGo);
  await until(testEnv, waiting, "so the bot can't act as them on production");
  assert.deepEqual([sent(), writesOf(cluster)], [[], []]);
  lapsed.delete(ana);
  await waitForCardText(testEnv, waiting, /is done and verified/);
});
