// Tests how a change of a workload that Argo CD deploys is planned as a commit, and what the policy hears of it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { appRights } from "../../demo/gitops/seed.ts";
import { isSuspended } from "../../src/kubernetes/gitops/app.ts";
import {
  approve,
  idOf,
  messageText,
  oneApproval,
  requestChange,
  requestIn,
  saysOf,
  sendCommand,
  sendCommandUntilSettled,
  waitForCardText,
} from "../support/chat.ts";
import { startGitTestEnv } from "../support/git.ts";
import { grantPrinted, linkedPeople, linkOf, viewBinding, withMapping } from "../support/linked.ts";
import { noRateLimit } from "../support/runbooks.ts";
import { faultOnce } from "../support/scenario-steps.ts";
import { ana, ben } from "../support/test-env.ts";

const rules = `  rules:
    - { name: no-latest, when: { repositories: ACME/deploy, args: { images: "*:latest" } }, deny: No latest in Git. }
    - { name: no-sync, when: { verbs: sync, names: banners }, deny: Banners is not synced. }
    - { name: sealed, when: { verbs: apply, names: sealed }, deny: It is sealed. }
    - { name: free, when: { verbs: scale, names: referrals }, replaces: two-people, allow: true }
`;
const setImage = (name: string, tag: string) => `set image ${name} app=${imageOf(name, tag)}`;
const configMap = (name: string, value: string) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: ${name}, namespace: marketing }\ndata: { value: "${value}" }\n`;
const broken = ["broken-1", "broken-2"];
const password = "c0rrect-horse-battery";
const secret = `apiVersion: v1\nkind: Secret\nmetadata: { name: db, namespace: marketing }\nstringData: { password: ${password} }\n`;

test("plans of commits", async (t) => {
  const testEnv = await startGitTestEnv(t, {
    delivery: "commit",
    imageTrouble: Object.fromEntries(broken.map((tag) => [imageOf("coupons", tag), "missing"])),
    files: Object.fromEntries(["flyers", "banners"].map((name) => [manifestPath(name), manifestOf(name, "v1")])),
    apps: [applicationOf("flyers", "manual"), applicationOf("banners", "manual")],
    config: (text) =>
      `${withMapping(oneApproval(text)).replace("  rules:\n", rules)}limits: { commandsPerMinute: 1000 }\n`,
  });
  const { repository, cluster, slack } = testEnv;
  await grantPrinted(cluster, testEnv.configFile, []);
  for (const object of [viewBinding("oidc:readers", "marketing"), ...appRights("oidc:readers", ["get", "list"])])
    cluster.objects.put(object);
  const links = new Map([ana, ben].map((one) => [one, linkOf(`${one}@acme.example`, ["readers"])]));
  await testEnv.startBot({ pace: noRateLimit, wrapDirectory: linkedPeople(links) });
  const ask = (text: string) => sendCommand(testEnv, ana, text);
  const head = () => repository.get("main").id;
  const endOf = async (command: string) =>
    sendCommandUntilSettled(
      testEnv,
      ana,
      `request ${requestIn(await ask(command))}`,
      /^(?!.*(failed|done and verified))/s,
    );

  await t.test("another's write just before the dry run of a commit is not shown as a part of it", async () => {
    const flyers = { kind: "Deployment", namespace: "marketing", name: "flyers" };
    let dryRuns = 0;
    faultOnce(
      cluster,
      // The first is that of the verb's own call.
      ({ path, query }) => query.has("dryRun") && path.endsWith("/deployments/flyers") && ++dryRuns === 2,
      {},
      () => cluster.objects.edit(flyers, { metadata: { labels: { costs: "theirs" } } }),
    );
    const answer = await ask(`${setImage("flyers", "v7")} --dry-run`);
    assert.match(JSON.stringify(cluster.objects.get(flyers)), /theirs/);
    assert.match(answer, /apps\/flyers\/deployment\.yaml/);
    assert.doesNotMatch(answer, /theirs/);
  });

  await t.test("the card shows the line and the rendered change, and an unrelated commit voids no vote", async () => {
    const card = await requestChange(testEnv, ana, setImage("coupons", "v1.5.0"));
    const text = messageText(card);
    assert.match(
      text,
      /Commit to main of acme\/deploy.*apps\/coupons\/deployment\.yaml.*- +image: \S+v1\.4\.0.*\+ +image/s,
    );
    assert.doesNotMatch(text, /will revert/);
    testEnv.release("referrals", "v3.1.0");
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    assert.equal(repository.read("main", manifestPath("coupons")), manifestOf("coupons", "v1.5.0"));
  });

  await t.test("Guarantee (git): A commit to the edited file voids the approval, and is named", async () => {
    const card = await requestChange(testEnv, ana, setImage("coupons", "v1.6.0"));
    const pushed = repository.push("main", {
      [manifestPath("coupons")]: `# Ours.\n${manifestOf("coupons", "v1.5.0")}`,
    });
    await approve(testEnv, ben, card);
    await slack.waitForMessage(
      (one) => /Commit \w{7} “Change files” by Somebody Else changed apps\/coupons\/deploy/.test(messageText(one)),
      60_000,
    );
    await testEnv.card((one) => one.ts !== card.ts && saysOf(idOf(card), "waits to be approved")(one));
    assert.equal(head(), pushed.id);
    await ask(`cancel ${idOf(card)}`);
    testEnv.release("coupons", "v1.5.0");
  });

  await t.test("a rollback commits the earlier values, and leaves another service's commit alone", async () => {
    await testEnv.settled();
    const card = await requestChange(testEnv, ana, "rollback coupons");
    repository.push("main", { "apps/coupons/more.yaml": configMap("more", "1") });
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    assert.equal(repository.read("main", manifestPath("coupons")), manifestOf("coupons", "v1.4.0"));
    assert.equal(repository.read("main", manifestPath("referrals")), manifestOf("referrals", "v3.1.0"));
  });

  await t.test("Guarantee (git): A rule can name the repository, and rules about sync hold for the bot's", async () => {
    assert.match(await ask(setImage("coupons", "latest")), /No latest in Git/);
    assert.match(await ask(setImage("banners", "v2")), /Banners is not synced/);
  });

  await t.test("a rollback whose commit is denied takes the direct way, and says why", async () => {
    testEnv.release("banners", "v2");
    cluster.objects.put({ ...testEnv.app("banners"), operation: { sync: { revision: head() } } });
    await testEnv.settled("banners");
    assert.match(await ask("rollback banners --dry-run"), /Roll back banners.*No commit: .*Banners is not synced/s);
  });

  await t.test("Guarantee (git): A waiting rollback never turns into a return to the bad release", async () => {
    testEnv.release("coupons", "v1.8.0");
    await testEnv.settled();
    const card = await requestChange(testEnv, ana, "rollback coupons");
    const fixed = testEnv.release("coupons", "v1.4.0");
    await testEnv.settled();
    await approve(testEnv, ben, card);
    assert.match(await waitForCardText(testEnv, card, /failed|already/), /has changed since the request|already/);
    assert.equal(head(), fixed.id);
  });

  await t.test("after two broken releases, a rollback commits the revision that still serves", async () => {
    for (const tag of broken) {
      testEnv.release("coupons", tag);
      await sendCommandUntilSettled(testEnv, ana, "history coupons", new RegExp(`^(?!.*${tag})`, "s"));
    }
    assert.match(await ask("rollback coupons --dry-run"), /\(coupons:v1\.4\.0\), by commit/);
    testEnv.release("coupons", "v1.4.0");
    await testEnv.settled();
  });

  await t.test("Guarantee (git): Commits that wait for the bot's sync are shown and decided", async () => {
    const files = { "apps/flyers/db.yaml": secret, "apps/flyers/url.yaml": configMap("url", `db://me:${password}@db`) };
    repository.push("main", files, { message: "Add the database" });
    const card = await requestChange(testEnv, ana, setImage("flyers", "v2"));
    const shown = `${messageText(card)} ${await ask(`${setImage("flyers", "v3")} --dry-run`)}`;
    assert.match(shown, /runs-code/);
    assert.match(shown, /also deploys:.*secret\/db.*Add the database/s);
    const uploads = () => slack.calls().map(({ reply }) => slack.file(String(reply.file_id))?.content.toString());
    const diff = await slack.waitUntil(() => uploads().find((text) => text?.includes("db://me:")), "the diff");
    const everything = JSON.stringify([shown, diff]);
    assert.match(everything, /configmap\/url/i);
    assert.ok(!everything.includes(password));
    await ask(`cancel ${idOf(card)}`);
    repository.push("main", { "apps/flyers/sealed.yaml": configMap("sealed", "1") });
    assert.match(await ask(setImage("flyers", "v2")), /It is sealed/);
  });

  await t.test("Guarantee (git): A commit without an approval needs the person's own right", async () => {
    const before = head();
    assert.match(await endOf("scale referrals 3"), /needs your own right to change Deployment referrals/);
    assert.equal(head(), before);
    const binding = viewBinding("oidc:readers", "marketing");
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" };
    cluster.objects.put({ ...binding, metadata: { name: "own", namespace: "marketing" }, roleRef });
    assert.match(await endOf("scale referrals 4"), /done and verified/);
    assert.match(repository.read("main", manifestPath("referrals")) ?? "", /replicas: 4 # one for each zone/);
  });

  await t.test("Guarantee (git): rollback --now resumes the app only when it has the commit", async () => {
    testEnv.release("coupons", "v1.9.0");
    await testEnv.settled();
    const atCommit: unknown[] = [];
    const card = await requestChange(testEnv, ana, "rollback coupons --now");
    const letArgoGo = await testEnv.holdArgo();
    repository.push("main", { "apps/coupons/more.yaml": configMap("more", "2") });
    const stop = repository.onPush(() => atCommit.push(testEnv.image(), isSuspended(testEnv.app())));
    await approve(testEnv, ben, card);
    await testEnv.card((one) => one.ts === card.ts && /to read the commit/.test(messageText(one)));
    stop();
    assert.deepEqual([...atCommit, isSuspended(testEnv.app())], [imageOf("coupons", "v1.4.0"), true, true]);
    letArgoGo();
    await waitForCardText(testEnv, card, /is done and verified/);
    assert.equal(repository.read("main", manifestPath("coupons")), manifestOf("coupons", "v1.4.0"));
    assert.deepEqual([testEnv.image(), isSuspended(testEnv.app())], [imageOf("coupons", "v1.4.0"), false]);
  });

  await t.test("a change that can't be a commit says why, and a suspended app is changed directly", async () => {
    repository.push("main", { "apps/coupons/broken.yaml": "apiVersion: v1\nmetadata: {}\nkind: [" });
    assert.match(await ask(setImage("coupons", "v2")), /broken\.yaml.*suspend \S*coupons for 1h/s);
    const card = await requestChange(testEnv, ana, "suspend referrals for 1h");
    await approve(testEnv, ben, card);
    await waitForCardText(testEnv, card, /is done and verified/);
    assert.doesNotMatch(await ask(`${setImage("referrals", "v2")} --dry-run`), /Commit to main/);
  });
});
