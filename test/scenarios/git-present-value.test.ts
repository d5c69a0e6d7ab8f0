// Tests commands on a workload that has other values in Git than in the cluster.
import assert from "node:assert/strict";
import { test } from "node:test";
import { applicationOf, imageOf, manifestOf, manifestPath } from "../../demo/git/seed.ts";
import { isSuspended } from "../../src/kubernetes/gitops/app.ts";
import {
  approve,
  messageText,
  requestAndComplete,
  requestChange,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { startCommitRuns, waitFor } from "../support/commit-runs.ts";
import { ana, ben } from "../support/test-env.ts";

const names = ["fix", "back", "ahead", "guarded", "counted", "removed", "mixed", "made"];
const rules = `  rules:
    - { name: stays-up, when: { risks: scale-to-zero, names: guarded }, deny: It stays up. }
    - { name: no-latest, when: { verbs: set image, args: { images: "*:latest" } }, deny: Pin a version. }
    - { name: doubles, when: { verbs: scale, if: 'plan.replicas.after > plan.replicas.before * 2' }, deny: At most twice. }
    - { name: no-fewer, when: { risks: scale-down, names: counted }, deny: No fewer. }
    - { name: no-restarts, when: { newRisks: all-pods-restart, verbs: set image, names: back }, deny: No restart. }
    - { name: no-manifests, when: { verbs: apply, names: [made, removed], if: 'typed == "apply"' }, deny: No manifests. }
`;
const env = await startCommitRuns({
  delivery: "commit",
  files: Object.fromEntries(names.map((name) => [manifestPath(name), manifestOf(name, "v1")])),
  apps: names.map((name) => applicationOf(name, "automated")),
  config: (text) => text.replace("  rules:\n", rules),
});
await env.start();

const ask = (command: string) => sendCommand(env, ana, command);
const complete = (command: string) => requestAndComplete(env, ana, command);
const setImage = (name: string, tag: string) => `set image marketing/${name} app=${imageOf(name, tag)}`;
const inGit = (name: string) => env.repository.read("main", manifestPath(name));

async function release(name: string, tag: string): Promise<void> {
  env.release(name, tag);
  await env.settled(name);
}

const withMode = (name: string, tag: string, mode: string) =>
  `${manifestOf(name, tag)}          env:\n            - name: MODE\n              value: ${mode}\n`;

async function releaseText(name: string, text: string): Promise<void> {
  env.repository.push("main", { [manifestPath(name)]: text });
  await env.settled(name);
}

function byHand(name: string, { replicas = 2, tag = "v1" }): void {
  const live = JSON.parse(JSON.stringify(env.deployment(name)));
  live.spec.replicas = replicas;
  live.spec.template.spec.containers[0].image = imageOf(name, tag);
  env.cluster.objects.put(live, "kubectl");
}

test("Guarantee (git): A waiting commit keeps its votes after the same hot fix, and the app stays suspended", async () => {
  const card = await requestChange(env, ana, setImage("fix", "v2"));
  assert.match(await ask("scale marketing/fix 3 --via cluster"), /The app fix takes this.*suspend \S+fix for 1h/s);
  await complete("suspend fix for 1h");
  assert.doesNotMatch(await ask(`${setImage("fix", "v2")} --dry-run`), /To keep it, change/);
  assert.match(
    await complete(setImage("fix", "v2")),
    /only the cluster changes.*repeat the command.*Unless it is committed.*Keep it: plan a commit/s,
  );
  assert.equal(inGit("fix"), manifestOf("fix", "v1"));
  assert.match(await ask("rollback marketing/fix --dry-run"), /to 1 \(fix:v1\)(?!, by commit)/);
  assert.match(
    await ask(`${setImage("fix", "v2")} --dry-run`),
    /^(?=.*by commit)(?=.*fix:v1 in Git and fix:v2 in the cluster)(?=.*Set app=\S+fix:v1 again)(?!.*then syncs)/s,
  );
  const history = JSON.stringify(Object(env.app("fix").status).history);
  await approve(env, ben, card);
  await waitForCardText(env, card, /is done and verified/);
  assert.equal(inGit("fix"), manifestOf("fix", "v2"));
  assert.deepEqual(
    [isSuspended(env.app("fix")), JSON.stringify(Object(env.app("fix").status).history)],
    [true, history],
  );
  assert.match(await ask(setImage("fix", "v2")), /already runs/);
  await complete("unsuspend fix");
  assert.match(await ask("rollback marketing/fix --now --dry-run"), /now, and then in Git/);
});

test("a rollback that only the cluster got is committed by the next one", async () => {
  await release("back", "v2");
  await complete("suspend back for 1h");
  await complete("rollback marketing/back");
  assert.deepEqual([env.image("back"), inGit("back")], [imageOf("back", "v1"), manifestOf("back", "v2")]);
  assert.match(await ask(setImage("back", "v1")), /No restart/);
  const result = await complete("rollback marketing/back");
  assert.match(result, /from revision 2 to the running revision 3 \(back:v1\), by commit/);
  assert.deepEqual([env.image("back"), inGit("back")], [imageOf("back", "v1"), manifestOf("back", "v1")]);
});

test("Guarantee (git): While Git is ahead, a rollback returns to the revision that runs", async () => {
  await release("ahead", "v2");
  const letArgoGo = await env.holdArgo();
  env.release("ahead", "v3");
  const says = /Git is ahead of the cluster: the image of app is ahead:v3 in Git and ahead:v2 in the cluster/;
  assert.match(await ask(`${setImage("ahead", "v2")} --dry-run`), says);
  assert.match(await ask("rollback marketing/ahead --to 2 --dry-run"), says);
  assert.match(await ask("rollback marketing/ahead --to 1 --dry-run"), /to 1 \(ahead:v1\), by commit/);
  const card = await requestChange(env, ana, "rollback marketing/ahead");
  assert.match(messageText(card), says);
  assert.match(messageText(card), /The pods stay as they are/);
  assert.doesNotMatch(messageText(card), /is replaced/);
  // The votes hold whether or not the app deploys the release in the meantime.
  letArgoGo();
  await env.settled("ahead");
  await approve(env, ben, card);
  await waitForCardText(env, card, /is done and verified/);
  assert.deepEqual([env.image("ahead"), inGit("ahead")], [imageOf("ahead", "v2"), manifestOf("ahead", "v2")]);
});

test("Guarantee (git): Rules' bounds and risks hold from Git's replicas as well as from the cluster's", async () => {
  const letArgoGo = await env.holdArgo();
  byHand("counted", { replicas: 4 });
  assert.match(await ask("scale marketing/counted 6"), /At most twice/);
  assert.match(await ask("scale marketing/counted 3"), /No fewer/);
  env.repository.push("main", { [manifestPath("counted")]: manifestOf("counted", "v1").replace("s: 2", "s: 7") });
  assert.match(await ask("scale marketing/counted 6"), /No fewer/);
  assert.match(await ask("scale marketing/counted 8 --dry-run"), /from 7 to 8.*7 in Git and 4 in the cluster/s);
  letArgoGo();
});

test("Guarantee (git): A commit that changes nothing in the cluster passes every rule and freeze", async () => {
  await complete("suspend guarded for 1h");
  byHand("guarded", { replicas: 0 });
  assert.match(await ask("scale marketing/guarded 0"), /It stays up/);
  byHand("guarded", { replicas: 5 });
  assert.match(await ask("scale marketing/guarded 5"), /At most twice/);
  byHand("guarded", { tag: "latest" });
  assert.match(await ask(setImage("guarded", "latest")), /Pin a version/);
  byHand("guarded", { tag: "v2" });
  await complete("freeze production/marketing --verbs set-image for 1h because it is the sale");
  assert.match(await ask(setImage("guarded", "v2")), /frozen/);
  assert.equal(inGit("guarded"), manifestOf("guarded", "v1"));
});

// The freeze of `set image` holds from here on.
test("Guarantee (git): A rollback that commits a hand-made revision is also decided as set image or apply", async () => {
  await complete("suspend made for 1h");
  const rollback = async (to: number) => {
    await waitFor("its revision", () => JSON.stringify(env.deployment("made")).includes(`/revision":"${to}"`));
    return ask(`rollback marketing/made --to ${to}`);
  };
  byHand("made", { tag: "latest" });
  assert.match(await rollback(2), /not known to have had, which counts as “set image”/);
  const live = JSON.parse(JSON.stringify(env.deployment("made")));
  Object.assign(live.spec.template.spec.containers[0], { image: imageOf("made", "v1"), command: ["sh"] });
  env.cluster.objects.put(live, "kubectl");
  env.repository.push("main", { [manifestPath("made")]: `${manifestOf("made", "v1")}          command: [app]\n` });
  assert.match(await rollback(3), /counts as “apply”. No manifests/);
});

test("the commit of a rollback that only the cluster got also restores what the bad release removed", async () => {
  const good = withMode("removed", "v1", "safe");
  await releaseText("removed", good);
  await releaseText("removed", manifestOf("removed", "v2"));
  await complete("suspend removed for 1h");
  await complete("rollback marketing/removed");
  await complete("rollback marketing/removed");
  assert.equal(inGit("removed"), good);
  env.repository.push("main", { [manifestPath("removed")]: manifestOf("removed", "v1") });
  await complete("rollback marketing/removed --to 4");
  assert.equal(inGit("removed"), good);
});

test("the card of a rollback names the changes in Git that its commit leaves", async () => {
  await releaseText("mixed", withMode("mixed", "v1", "safe"));
  await releaseText("mixed", withMode("mixed", "v1", "fast"));
  const letArgoGo = await env.holdArgo();
  env.repository.push("main", { [manifestPath("mixed")]: withMode("mixed", "v2", "fast") });
  const card = await ask("rollback marketing/mixed --to 2 --dry-run");
  letArgoGo();
  assert.match(card, /not get exactly this revision.*the image of app is mixed:v2 in Git and mixed:v1 in the cluster/);
});
