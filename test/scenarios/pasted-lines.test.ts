// Tests the answers to pasted lines that need a shell, a folder, a login, a refresh or a Secret's value.
import assert from "node:assert/strict";
import { test } from "node:test";
import { escapedText } from "../../src/core/verbs/command-text.ts";
import { DemoPlayer } from "../docs/guides/on-demo.ts";
import { timeoutMs } from "../docs/guides/screen.ts";
import { messageText, sendCommand } from "../support/chat.ts";
import { startGrantsEnv } from "../support/grants.ts";
import { startSignedInDemo } from "../support/signed-in-demo.ts";
import { ana } from "../support/test-env.ts";

const needTerminal = [
  "for a in b c; do kubectl get pods -l app=$a; done",
  "kubectl logs $(kubectl get pods -o name)",
  "kubectl apply -f app.yaml",
  "kubectl apply -k overlays/prod",
  "kubectl delete -k overlays/prod",
  "kubectl create secret generic a --from-literal=password=$PASSWORD",
  "kubectl apply -f a.yaml && kubectl apply -f b.yaml",
];

test("pasted lines on the demo", async (t) => {
  const demo = await startSignedInDemo();
  t.after(() => demo.stop());
  const player = new DemoPlayer(demo);
  const pressForCard = async (step: string, title: RegExp) => {
    await player.say(step);
    const findCard = () => demo.slack.messages("#platform-approvals").find((card) => title.test(messageText(card)));
    await demo.slack.waitUntil(findCard, title.source, timeoutMs);
  };

  await t.test("a line that needs a shell or files is pointed to the terminal", async () => {
    for (const line of needTerminal) assert.match(await player.say(`ana: ${line}`), /countersign ops LINE/, line);
    assert.doesNotMatch(await player.say("ana: kubectl logs &lt;pod&gt;"), /countersign ops/);
  });

  await t.test("a login is declined before anybody is asked for its password", async () => {
    for (const line of ["argocd login a --password $(kubectl get secret b | base64 -d)", "oc login --token=$TOKEN"]) {
      const answer = await player.say(`ben: ${line}`);
      assert.match(answer, /needs no login/);
      assert.doesNotMatch(answer, /fill in/i);
    }
    assert.match(await player.say("ben: helm registry login $HOST --password $PASSWORD"), /on your own machine/);
  });

  await t.test("--help opens no form and offers no change", async () => {
    for (const line of ["kubectl logs --help", "help logs"])
      assert.match(await player.say(`ben: ${line}`), /\/ops logs TARGET/);
    assert.match(await player.say("ben: kubectl delete pod cart-0 -h"), /\/ops delete TARGET/);
  });

  await t.test("one press requests a refresh", async () => {
    assert.match(await player.say("chloe: argocd app get website --hard-refresh"), /last comparison/);
    await pressForCard("chloe: press Request a hard refresh", /Patch Application website/);
  });

  await t.test("one press requests each of several changes, and what they leave out is named before", async () => {
    const line = "argocd app sync website --timeout 60; kubectl rollout restart deploy search; argocd app get website";
    assert.match(await player.say(`finn: ${line}`), /Left out: “--timeout=60”/);
    await pressForCard("finn: press sync application/website", /Sync Argo CD application website/);
    await pressForCard("finn: press restart deploy/search", /Restart search/);
  });

  await t.test("a Secret's hidden value comes with the grant that would serve", async () => {
    const read = "ana: kubectl get secret checkout-database -n shop -o";
    const grant = /grant me repair on production:shop\/ for 30m.*certificates shop/s;
    assert.match(await player.say(`${read} jsonpath='{.data.password}' | base64 -d`), grant);
    assert.match(await player.say("ana: describe secret/checkout-database"), grant);
    assert.match(
      await player.say("ana: kubectl get secret a -n kube-system -o json | jq .data"),
      /Forbidden.*grant me/s,
    );
    assert.doesNotMatch(await player.say(`${read} jsonpath='{.type}'`), /grant/);
  });
});

test("an answer names neither a terminal nor a grant that would not work", async (t) => {
  const noEditor = "    - { name: no-editor, when: { verbs: grant, args: { role: editor } }, deny: Not this one. }\n";
  const { testEnv, clock } = await startGrantsEnv(t, (text) => text.replace("\n  rules:\n", `$&${noEditor}`));
  const say = (line: string) => {
    clock.jump(3_000);
    return sendCommand(testEnv, ana, escapedText(line));
  };

  for (const line of needTerminal) assert.doesNotMatch(await say(line), /countersign ops/, line);
  assert.match(await say("kubectl get secret checkout-database -n shop -o yaml"), /found no role/);
});
