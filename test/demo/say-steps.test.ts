// How `npm run say` reads its steps and files, and how it prints Slack's messages.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { withNewestId } from "../../demo/say/newest-request.ts";
import { readOptions } from "../../demo/say/options.ts";
import { mergeConfig, readObjects } from "../../demo/say/prepare.ts";
import { type InputFile, parseStep } from "../../demo/say/steps.ts";
import { formatMessage } from "../../demo/say/text.ts";

const fileOf = (content: string): InputFile => ({ name: "own.yaml", path: "/team/own.yaml", content });

test("each kind of step is read", () => {
  const cases: readonly (readonly [string, object])[] = [
    ["ana: status", { kind: "command", channel: "#general", text: "status", file: null }],
    ["Ben in #payments: @countersign status", { kind: "mention", channel: "#payments", text: "status" }],
    ["ana: don't type @countersign halt", { kind: "mention", before: "don't type ", text: "halt" }],
    ["ana: Ben wrote:\n> @countersign halt", { kind: "mention", before: "Ben wrote:\n> ", text: "halt" }],
    ["ana: /ops halt because @countersign loops", { kind: "command" }],
    ["ana: who ops@countersign.example", { kind: "command" }],
    ["ana: @countersign sql shop < fix.sql", { kind: "mention", text: "sql shop", file: fileOf("x") }],
    ["ana: apply < ./manifest", { kind: "command", text: "apply", file: fileOf("x") }],
    ["ana: sql shop -- SELECT 1 FROM t WHERE 1 < t.id", { kind: "command", file: null }],
    ["ana in #payments: reply !restart it", { kind: "reply", channel: "#payments", thread: "", text: "!restart it" }],
    ["ana: reply to Roll back !undo that", { kind: "reply", thread: "Roll back", text: "!undo that" }],
    ["ana: apply < own.yaml", { kind: "command", text: "apply", file: fileOf("x") }],
    ["ana: metrics up < 1", { kind: "command", text: "metrics up < 1", file: null }],
    ["ben: approve", { kind: "vote", choice: "approve", requestId: null, reason: null }],
    ["ben: deny r-4k7m2qx because no", { kind: "vote", choice: "deny", requestId: "r-4k7m2qx", reason: "no" }],
    ["ana: press Run again", { kind: "press", label: "Run again" }],
    ["ana: submit a=1; 2; b=x=y", { kind: "submit", fields: { a: "1; 2", b: "x=y" } }],
    ["wait 1.5", { kind: "wait", seconds: 1.5 }],
    ["show #payments", { kind: "show-channel", channel: "#payments" }],
    ["show Node/a", { kind: "show-object", where: { kind: "Node", namespace: "", name: "a" } }],
  ];
  for (const [text, expected] of cases)
    assert.partialDeepStrictEqual(
      parseStep(text, () => fileOf("x")),
      expected,
      text,
    );
});

test("r-newest stands for the request whose card came last, also after an earlier card is shown again", () => {
  const texts = ["Restart waits (r-first)", "Scale waits (r-second)", "Restart waits (r-first)", "There is no r-other"];
  const messages = texts.map((text) => ({ text }));

  assert.equal(withNewestId("deny r-newest because no", messages), "deny r-second because no");
  assert.equal(withNewestId("status", []), "status");
  assert.throws(() => withNewestId("cancel r-newest", []), /No request has a card yet/);
});

test("all wrong steps are named at once, each with what would be right", () => {
  assert.throws(() => readOptions(["status", "ana: status", "zoe: status", "wait soon", "ana: apply < no.yaml"], "."), {
    message: [
      'Step 1, "status": This is no step. Write "PERSON: TEXT" in quotes, as in "ana: status".',
      'Step 3, "zoe: status": Nobody is called zoe. The people are ana, ben, chloe, dev, eve, finn.',
      'Step 4, "wait soon": Write "wait SECONDS", with at most 3600 seconds.',
      'Step 5, "ana: apply < no.yaml": There is no file no.yaml.',
    ].join("\n"),
  });
});

test("a configuration of one's own replaces sections, but reaches neither its own cluster nor its own data", () => {
  const own = fileOf(`
dataDirectory: /var/lib/countersign
clusters: [{ name: eu, environment: staging, inCluster: true }]
runbooksFrom: runbooks
prices: null
command: /bot`);
  const { text, ignored } = mergeConfig("/demo", { botPort: 1, idpPort: 2 }, own);
  const { dataDirectory, clusters, runbooksFrom, prices, command } = parse(text);
  assert.deepEqual([dataDirectory, runbooksFrom, prices, command], ["/demo/data", "/team/runbooks", undefined, "/bot"]);
  assert.deepEqual(clusters, [
    { name: "eu", environment: "staging", kubeconfig: "/demo/kubeconfig", context: "production" },
  ]);
  assert.deepEqual(ignored, ["dataDirectory"]);
});

test("objects come as documents or as a List, and other files are refused", () => {
  assert.deepEqual(readObjects(fileOf("kind: A\n---\nkind: List\nitems: [{ kind: B }]\n---\n")), [
    { kind: "A" },
    { kind: "B" },
  ]);
  for (const content of ["", "hello", "a: 1"])
    assert.throws(() => readObjects(fileOf(content)), /own\.yaml must hold Kubernetes objects/);
});

test("a message is printed with names in place of ids, and with its buttons", () => {
  const blocks = [
    { type: "section", text: { type: "mrkdwn", text: "<@U0ANA0001> in <#C1>: 1 &lt; 2" } },
    { type: "actions", elements: [{ type: "button", text: { type: "plain_text", text: "Deny" } }] },
  ];
  assert.deepEqual(
    formatMessage({ text: "for phones", blocks }, () => "payments"),
    ["@ana in #payments: 1 < 2", "[Deny]"],
  );
});
