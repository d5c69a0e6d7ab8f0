// Tests that each reply reaches the requester once, or its loss is explained, whatever happens to the Slack call.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { Fault } from "../../../demo/slack/faults.ts";
import type { LocalSlack } from "../../../demo/slack/local-slack.ts";
import type { Message } from "../../../demo/slack/records.ts";
import { message } from "../../../src/core/messages/message.ts";
import type { Reply } from "../../../src/core/ports/surface.ts";
import { refuse } from "../../../src/core/refusal.ts";
import { splitIntoParts } from "../../../src/integrations/slack/render/file-as-text.ts";
import { ANA, fakeSurface, type SlackHarness, startSlackHarness } from "../../support/slack-harness.ts";

const BOT = "<@U0CSIGN01>";

async function onAnswers(reply: Reply, test: (bench: SlackHarness) => Promise<void>): Promise<void> {
  const bench = await startSlackHarness("http", fakeSurface({ command: async () => reply }));
  try {
    await test(bench);
  } finally {
    await bench.stop();
  }
}

const said = (text: string, audience: "asker" | "channel" = "asker"): Reply => ({
  kind: "message",
  audience,
  message: message(text, [{ kind: "text", text: [text] }]),
});

/** All that Ana sees of it. */
const seen = (slack: LocalSlack, text: string): readonly Message[] =>
  [...slack.ephemerals(ANA), ...slack.directMessages(ANA), ...slack.messages("#payments")].filter(
    (one) => one.text === text,
  );

const faults: readonly (readonly [string, Fault])[] = [
  ["a status 500", { status: 500 }],
  ["a rate limit", { retryAfter: 1 }],
  ["a reset", { reset: true }],
  ["an internal error", { error: "internal_error" }],
  ["half an answer", { truncate: true }],
  ["a lost answer", { dropReplyAfterEffect: true }],
];

describe("answers under faults", () => {
  for (const [name, fault] of faults) {
    it(`${name}, for a post for all: it stands there once`, () =>
      onAnswers(said("shared", "channel"), async ({ slack }) => {
        slack.failNext("chat.postMessage", fault);
        await slack.as(ANA).command("#payments", "/ops", "status --share");
        const shown = await slack.waitForMessage(({ text }) => text === "shared");
        assert.equal(shown.ephemeralTo, undefined);
        await slack.waitUntil(() => (taken(slack, "chat.postMessage") ? true : undefined), "an answer of Slack");
        assert.equal(seen(slack, "shared").length, 1);
      }));

    it(`${name}, for an answer to a mention: Ana sees it once, or reads that it may stand there twice`, () =>
      onAnswers(said("the answer"), async ({ slack }) => {
        slack.failNext("chat.postEphemeral", fault);
        await slack.as(ANA).say("#payments", `${BOT} status`);
        await slack.waitUntil(() => (taken(slack, "chat.postEphemeral") ? true : undefined), "an answer of Slack");
        assertOnceOrSaid(slack);
      }));

    it(`${name}, for an answer to a command: Ana sees it once, or reads that it may stand there twice`, () =>
      onAnswers(said("the answer"), async ({ slack }) => {
        slack.failNext("response_url", fault);
        await slack.as(ANA).command("#payments", "/ops", "status");
        await slack.waitForMessage(({ text }) => text === "the answer");
        await slack.waitUntil(() => (slack.calls().some(isAnswer) ? true : undefined), "an answer of Slack");
        assertOnceOrSaid(slack);
      }));
  }

  it("what is asked for by a command comes by any way that is open", () =>
    onAnswers(said("the answer"), async ({ slack }) => {
      slack.failNext("response_url", { status: 429 });
      slack.failNext("chat.postEphemeral", { retryAfter: 30 });
      slack.failNext("conversations.open", { status: 500 }, 3);
      slack.failNext("chat.postMessage", { status: 500 }, 2);
      await slack.as(ANA).command("#payments", "/ops", "status");
      await slack.waitForMessage(({ text }) => text === "the answer");
      assert.equal(slack.directMessages(ANA).filter(({ text }) => text === "the answer").length, 1);
    }));

  it("an answer for all that Slack refuses goes to the asker alone, and says so", () =>
    onAnswers(said("shared", "channel"), async ({ slack }) => {
      slack.failNext("chat.postMessage", { error: "restricted_action" });
      await slack.as(ANA).command("#payments", "/ops", "status --share");
      const shown = await slack.waitForMessage(({ text }) => text === "shared");
      assert.equal(shown.ephemeralTo, ANA);
      assert.match(JSON.stringify(shown.blocks), /Only you see this.*restricted_action/);
    }));

  it("an answer for all in a public channel that the bot is not in stands there", () =>
    onAnswers(said("shared", "channel"), async ({ slack }) => {
      const there = slack.channel("#payments")?.members ?? [];
      slack.setChannel("#payments", { kind: "public", members: there.filter((member) => member !== slack.botUser) });
      await slack.as(ANA).command("#payments", "/ops", "status --share");
      const shown = await slack.waitForMessage(({ text }) => text === "shared");
      assert.equal(shown.ephemeralTo, undefined);
    }));
});

function assertOnceOrSaid(slack: LocalSlack): void {
  const [first, ...more] = seen(slack, "the answer");
  assert.ok(first !== undefined);
  for (const again of more) assert.match(JSON.stringify(again.blocks), /you may see this twice/);
}

const isAnswer = (call: { readonly method: string; readonly reply: Readonly<Record<string, unknown>> }): boolean =>
  ["response_url", "chat.postEphemeral"].includes(call.method) && call.reply.ok === true;

/** Whether Slack took a call of this method. */
function taken(slack: LocalSlack, method: string): boolean {
  return slack.calls().some((call) => call.method === method && call.reply.ok === true);
}

/** Ana's form says that it takes longer; then `meanwhile` happens, and then the answer is there. */
async function onSlowForm(
  reply: Reply,
  meanwhile: (slack: LocalSlack) => unknown,
  test: (slack: LocalSlack) => unknown,
) {
  const answered = Promise.withResolvers<Reply>();
  const bench = await startSlackHarness("http", fakeSurface({ command: () => answered.promise }));
  try {
    const { slack } = bench;
    await slack.as(ANA).shortcut("new_request");
    await slack.waitForModal(ANA);
    await slack.as(ANA).submit({ command: "/ops status", where: "C0PAYMENT" });
    assert.match(shownTo(slack), /The answer will appear here/);
    await meanwhile(slack);
    answered.resolve(reply);
    await test(slack);
  } finally {
    await bench.stop();
  }
}

const shownTo = (slack: LocalSlack): string => JSON.stringify(slack.modalsOf(ANA).at(-1)?.view ?? {});

describe("answers to forms that took longer", () => {
  const refused: Reply = { kind: "refusal", refusal: refuse("busy", "the answer", "Ask again.") };

  for (const [name, fault] of faults)
    it(`${name}: the answer stands in the form all the same`, () =>
      onSlowForm(
        said("the answer"),
        (slack) => slack.failNext("views.update", fault),
        (slack) => slack.waitUntil(() => (/the answer"/.test(shownTo(slack)) ? true : undefined), "the answer"),
      ));

  for (const reply of [said("the answer"), refused])
    it(`a ${reply.kind} for a form that was closed meanwhile is said in the conversation`, () =>
      onSlowForm(
        reply,
        (slack) => slack.as(ANA).closeModal(),
        async (slack) => {
          const shown = await slack.waitForMessage(({ text }) => text.includes("the answer"));
          assert.equal(shown.ephemeralTo, ANA);
        },
      ));
});

describe("files of an answer under faults", () => {
  const lines = Array.from({ length: 3_000 }, (_, line) => `log line ${line} <&> "x"`).join("\n");
  const long: Reply = {
    kind: "message",
    audience: "asker",
    message: message("logs", [{ kind: "code", text: lines }]),
  };
  const files = (slack: LocalSlack) => slack.directMessages(ANA).filter((one) => one.files.length > 0);

  for (const method of ["files.getUploadURLExternal", "upload", "files.completeUploadExternal", "conversations.open"])
    for (const [name, fault] of faults) {
      // The address for a file's bytes knows no codes, only statuses.
      if (method === "upload" && "error" in fault) continue;
      it(`${name} of ${method}: the file that the answer names comes once`, () =>
        onAnswers(long, async ({ slack }) => {
          slack.failNext(method, fault);
          await slack.as(ANA).command("#payments", "/ops", "logs");
          const shared = await slack.waitForMessage((one) => one.files.length > 0);
          assert.equal(slack.file(shared.files[0] ?? "")?.content.toString(), lines);
          await slack.waitUntil(
            () => (taken(slack, "files.completeUploadExternal") ? true : undefined),
            "a completed upload",
          );
          assert.equal(files(slack).length, 1);
        }));
    }

  for (const audience of ["asker", "channel"] as const)
    it(`a plot for the ${audience} that can't be drawn: a message says so where the plot was promised`, () => {
      const span = { fromMs: 0, untilMs: 1, zone: "UTC" };
      const picture = { ...span, title: "Latency", unit: "share", series: [], moments: [], bounds: [] } as const;
      const plot = { name: "latency.png", title: "Latency", text: "no plot", picture };
      return onAnswers({ kind: "message", audience, message: message("figures", [], [plot]) }, async ({ slack }) => {
        await slack.as(ANA).command("#payments", "/ops", "metrics");
        const told = await slack.waitForMessage(({ text }) => text === "The plot “Latency” could not be drawn.");
        if (audience === "asker") assert.equal(slack.directMessages(ANA).at(-1)?.ts, told.ts);
        else assert.equal(told.threadTs, seen(slack, "figures")[0]?.ts ?? "");
        assert.deepEqual(files(slack), []);
      });
    });

  it("a file that Slack does not take comes as text, whole and in its order", () =>
    onAnswers(long, async ({ slack }) => {
      slack.failNext("files.getUploadURLExternal", { error: "missing_scope" });
      await slack.as(ANA).command("#payments", "/ops", "logs");
      const last = await slack.waitForMessage(({ text }) => /part (\d+) of \1$/.test(text));
      const parts = slack.messages(last.channel).filter(({ text }) => /part \d+ of/.test(text));
      const told = slack.messages(last.channel).find(({ text }) => text.endsWith("comes as text"));
      assert.match(JSON.stringify(told?.blocks), /Slack rejected the file part-1-.*missing_scope/);
      assert.equal(parts.map(textOfCode).join("\n"), lines);
    }));
});

function textOfCode({ blocks }: Message): string {
  const found = JSON.stringify(blocks).match(
    /"rich_text_preformatted","elements":\[\{"type":"text","text":("(?:[^"\\]|\\.)*")/,
  );
  return JSON.parse(found?.[1] ?? '""') as string;
}

describe("a text in parts", () => {
  it("is cut at lines, and where there are none, between letters", () => {
    const text = `${"a".repeat(7_000)}\n${"b".repeat(7_000)}`;
    assert.deepEqual(splitIntoParts(text).parts, text.split("\n"));
    const faces = "😀".repeat(9_000);
    assert.equal(splitIntoParts(faces).parts.join(""), faces);
    assert.ok(splitIntoParts(faces).parts.every((part) => part.isWellFormed()));
  });

  it("what is more than anybody reads is counted", () => {
    const { parts, rest } = splitIntoParts("x".repeat(1_000_000));
    assert.equal(parts.length, 20);
    assert.equal(parts.join("").length + rest, 1_000_000);
  });
});
