// Tests the grant that is offered for a shell, a port or a file, its card, and the line that its holder gets.
import assert from "node:assert/strict";
import { test } from "node:test";
import { escapedText } from "../../../src/core/verbs/command-text.ts";
import { checkPassesEnforcement } from "../../../src/features/access/model/check-line.ts";
import { describeLimits } from "../../../src/features/access/model/enforced.ts";
import { formatStreamLine, readRunFlag } from "../../../src/features/access/model/stream-line.ts";
import { withWebhook } from "../../support/admission.ts";
import { approve, messageText, sendCommand } from "../../support/chat.ts";
import { clusterName, startGrantsEnv, waitForDirectMessage } from "../../support/grants.ts";
import { ana, ben, chloe, dev } from "../../support/test-env.ts";

const rule = (resources, verbs, group = "") => ({ apiGroups: [group], resources, verbs });
const finds = [rule(["pods", "services"], ["get", "list"]), rule(["deployments", "statefulsets"], ["get"], "apps")];
const roles = {
  wide: [...finds, rule(["pods/exec", "pods/portforward", "pods/attach"], ["create"])],
  blind: [rule(["pods/exec"], ["create"])],
  closed: [...finds, rule(["pods/exec"], ["create"])],
  terminal: [...finds, rule(["pods/exec"], ["get", "create"])],
  tunnel: [...finds, rule(["pods/portforward"], ["create"])],
};
const entries = Object.entries(roles).map(
  ([name, rules]) => `    - ${JSON.stringify({ name, title: name, rules, allowStreams: true })}\n`,
);
const closing = "    - { name: closed, when: { verbs: grant, args: { role: closed } }, deny: Not this one. }\n";
const reasons =
  "    - { name: why, when: { verbs: grant }, approvals: { count: 1, from: [payments-leads, platform], reasonToAsk: required } }\n";
const config = (text) =>
  withWebhook(text)
    .replace(", rbac-escalation]", "]")
    .replace("  roles:\n", `$&${entries.join("")}`)
    .replace("\n  rules:\n", `$&${closing}${reasons}`);

test("a line that needs a stream", async (t) => {
  const here = await startGrantsEnv(t, config);
  for (const [name, rules] of Object.entries(roles))
    here.testEnv.cluster.objects.put({
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: `countersign:grant:${name}` },
      rules,
    });
  const say = (line) => {
    here.clock.jump(3_000);
    return sendCommand(here.testEnv, ana, escapedText(line));
  };

  for (const [line, expected] of [
    [
      "exec -it checkout -- sh",
      /grant me terminal on production:shop\/ for 30m --run "exec -it deployment\/checkout -- sh"/,
    ],
    ["kubectl -n shop port-forward svc/checkout 8080:80", /grant me tunnel .*"port-forward service\/checkout 8080:80"/],
    [
      "kubectl cp shop/web-0:/tmp/a ~/a -c app",
      /grant me terminal .*"cp -c app web-0:\/tmp\/a ~\/a".*web-0 was not found/s,
    ],
    ["kubectl attach -it sts/cart", /grant me wide /],
    ["kubectl port-forward -n shop $POD 80", /grant me tunnel on production:shop\/ for 30m(?! --run).*it has “\$POD”/s],
    ["kubectl debug -it web-0 -n shop --image=busybox", /No configured role .*patch pods\/ephemeralcontainers/],
    ['grant me tunnel on shop for 30m --run "exec -it web-0 -- sh"', /lacks, in shop: create pods\/exec/],
    [`grant @${dev} wide on shop for 30m --run "exec -it web-0 -- sh"`, /only for .* yourself/],
  ])
    await t.test(line, async () => assert.match(await say(line), expected));

  await t.test(
    "the button asks for a required reason; the holder gets the line, and is offered no second grant",
    async () => {
      const command = `-- psql -c 'select "a" || b'`;
      await say(`kubectl exec sts/cart ${command}`);
      const { slack } = here.testEnv;
      const offer = slack.ephemerals(ana).at(-1);
      const button = offer.blocks
        .flatMap(({ elements = [] }) => elements)
        .find(({ value }) => value?.includes("grant me"));
      await slack.as(ana).click(offer, button.action_id);
      await slack.waitForModal(ana);
      await slack.as(ana).submit({ reason: "an alarm" });
      const card = await here.testEnv.card(({ text }) => text.includes("waits to be approved"));
      assert.match(messageText(card), /not limited to that line.*neither recorded nor cut/s);
      for (const voter of [ben, chloe]) await approve(here.testEnv, voter, card);
      const direct = messageText(await waitForDirectMessage(here, ana, /You have terminal/));
      assert.ok(direct.includes(`kubectl -n shop exec statefulset/cart ${command}`), direct);
      assert.match(await say("kubectl exec -it sts/cart -- bash"), /You already have terminal/);
    },
  );

  await t.test("the admission webhook admits that holder by the stored request, and nobody else", async () => {
    const isAdmitted = async (user) => {
      const request = {
        uid: "1",
        operation: "CONNECT",
        resource: { group: "", resource: "pods" },
        subResource: "exec",
        namespace: "shop",
        name: "cart-0",
        userInfo: { username: clusterName(user) },
      };
      const url = `http://127.0.0.1:${here.port}/admission/production`;
      const answer = await fetch(url, { method: "POST", body: JSON.stringify({ request }) });
      return (await answer.json()).response.allowed;
    };
    assert.deepEqual([await isAdmitted(ana), await isAdmitted(dev)], [true, false]);
  });
});

test("Guarantee (access): The line that a grant's holder gets runs only kubectl, and names no other server or credentials", () => {
  for (const more of ["; id", "| sh", "$(id)", "`id`", "> $(id)", "\nid", "--server=x", "--kubeconfig=x", "--as=x"])
    assert.equal(readRunFlag(`exec web ${more} -- sh`).kind, "refusal", more);
  const line = readRunFlag("--context prod exec web -- echo '$(id)'");
  assert.equal(formatStreamLine(line, "shop"), "kubectl --context prod -n shop exec web -- echo '$(id)'");
  assert.equal(formatStreamLine(line, "shop", "file"), "kubectl --kubeconfig file -n shop exec web -- echo '$(id)'");
});

test("the card says what enforcement refuses, and a line that it refuses gets no grant", () => {
  const enforced = { isKnown: true, writes: ["shop"], streams: ["shop"], admitsHolders: true };
  const card = (resources, verbs, more) =>
    describeLimits([{ ...rule(resources, verbs), resourceNames: [] }], { ...enforced, ...more }).join(" ");
  assert.equal(card(["pods"], ["get"]), "");
  assert.match(card(["*"], ["*"]), /refuses kubectl debug and changes.*admits pods\/exec.*neither recorded nor cut/);
  assert.doesNotMatch(card(["pods/exec"], ["create"]), /refuses/);
  assert.match(card(["pods/exec"], ["get"]), /refuses pods\/exec: the role lacks/);
  assert.match(card(["pods/exec"], ["create"], { admitsHolders: false }), /refuses pods\/exec: the bot's webhook/);
  assert.match(card(["pods"], ["delete"], { isKnown: false }), /can't read/);
  assert.equal(checkPassesEnforcement({ verb: "cp" }, "shop", enforced), null);
  assert.ok(checkPassesEnforcement({ verb: "debug" }, "shop", enforced));
  assert.ok(checkPassesEnforcement({ verb: "cp" }, "shop", { ...enforced, admitsHolders: false }));
});
