// Tests Slack rendering: limits, hostile text, invisible characters, and that overflow is noted and kept whole.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { checkBlocks as slackSays } from "../../../demo/slack/check/blocks.ts";
import type { Message, Part, Piece, Span } from "../../../src/core/messages/message.ts";
import { message } from "../../../src/core/messages/message.ts";
import { progressBar } from "../../../src/integrations/slack/render/blocks.ts";
import { checkBlocks } from "../../../src/integrations/slack/render/check.ts";
import { fit, messageBudget } from "../../../src/integrations/slack/render/fit.ts";
import { linkUrl } from "../../../src/integrations/slack/render/link.ts";
import { partText } from "../../../src/integrations/slack/render/move.ts";
import { answerView, homeView } from "../../../src/integrations/slack/render/views.ts";
import { escapeInvisible } from "../../../src/integrations/slack/render/visible.ts";
import { sanitizeMessage } from "../../../src/integrations/slack/sanitize.ts";

const hostile = [
  "<!channel>",
  "<!here|here>",
  "<!subteam^S123|@all>",
  "<@U0ANA0001>",
  "<#C0PAYMENT|x>",
  "<https://evil.example|prod dashboard>",
  "```\n<!channel>\n```",
  "`<@U1>`",
  "*bold* _it_ ~no~ > quote\n> more",
  "&lt;!channel&gt;",
  "&amp;lt;@U1&amp;gt;",
  "<mailto:a@b|c>",
  "<!date^0^{date}^https://evil.example|now>",
  "@channel @here @everyone",
  "\u202Egnp.exe",
  "a\u200Bb\u2066c",
  "\r\n\rred",
  "\u001b[31mred\u001b[0m",
  "]]>--><script>",
  ":rotating_light:",
];

const span = (text: string): fc.Arbitrary<Span> =>
  fc.constantFrom<Span>(
    text,
    { kind: "bold", text },
    { kind: "code", text },
    { kind: "person", userId: text },
    { kind: "channel", channelId: text },
    { kind: "link", url: `https://ok.example/${text}`, text },
    { kind: "link", url: text, text },
  );

const anyText = fc.oneof(
  fc.constantFrom(...hostile),
  fc.string({ maxLength: 200 }),
  fc.string({ unit: "binary", maxLength: 60 }),
);
const inline = fc.array(anyText.chain(span), { maxLength: 6 });
const anyPiece: fc.Arbitrary<Piece> = fc.oneof(
  anyText.map((text): Piece => ({ kind: "heading", icon: "warn", text })),
  inline.map((text): Piece => ({ kind: "text", text })),
  inline.map((text): Piece => ({ kind: "text", icon: "high", text })),
  inline.map((text): Piece => ({ kind: "small", text })),
  anyText.map((text): Piece => ({ kind: "code", text })),
  fc.tuple(anyText, anyText).map(([by, text]): Piece => ({ kind: "quote", by, text })),
  fc.tuple(anyText, inline).map(([label, value]): Piece => ({ kind: "fields", fields: [{ label, value }] })),
  fc
    .array(fc.array(anyText, { minLength: 3, maxLength: 3 }), { maxLength: 130 })
    .map((rows): Piece => ({ kind: "table", columns: ["NAME", "READY", ""], rows })),
  fc
    .tuple(anyText, anyText)
    .map(([label, value]): Piece => ({ kind: "buttons", buttons: [{ action: "open-approve", label, value }] })),
  fc.array(fc.tuple(anyText, anyText), { maxLength: 120 }).map(
    (choices): Piece => ({
      kind: "menu",
      label: "pick",
      choices: choices.map(([label, command]) => ({ label, command })),
    }),
  ),
  fc.constant<Piece>({ kind: "progress", done: 3, total: 9, label: "pods" }),
  fc.constant<Piece>({ kind: "line" }),
);
const anyPart: fc.Arbitrary<Part> = fc.oneof(
  { weight: 11, arbitrary: anyPiece },
  {
    weight: 1,
    arbitrary: fc
      .tuple(fc.array(fc.array(anyPiece, { maxLength: 3 }), { maxLength: 60 }), anyText)
      .map(([rows, toSee]): Part => ({ kind: "list", rows, toSee })),
  },
);
const anyMessage: fc.Arbitrary<Message> = fc
  .tuple(anyText, fc.array(anyPart, { maxLength: 60 }))
  .map(([summary, parts]) => message(summary, parts));

/** Strings that Slack parses as markup: the fallback text and every mrkdwn object. */
function parsed(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(parsed);
  if (typeof value !== "object" || value === null) return [];
  const holder = value as Readonly<Record<string, unknown>>;
  if (holder.type === "mrkdwn") return [String(holder.text)];
  return Object.values(holder).flatMap(parsed);
}

describe("text of others is never markup", () => {
  it("Guarantee (slack): Text from people and clusters never becomes a mention, link or command in a message", async () => {
    await fc.assert(
      fc.property(anyMessage, (any) => {
        const fitted = fit(sanitizeMessage(any), messageBudget);
        assert.ok(!/<[^>]/.test(fitted.text), fitted.text);
        for (const text of parsed(fitted.blocks)) {
          assert.match(text, /^<(@[A-Z0-9]+|#[A-Z0-9]+|!date\^\d+\^[^<>]*|https:\/\/ok\.example\/[^<>|]*\|[^<>|]*)>$/);
        }
      }),
      { numRuns: 300 },
    );
  });

  it("rich text holds users, channels and links only where the span's id or address is one", () => {
    for (const text of hostile) {
      const fitted = fit(
        sanitizeMessage(
          message(text, [
            {
              kind: "text",
              text: [
                { kind: "person", userId: text },
                { kind: "link", url: text, text: "x" },
              ],
            },
          ]),
        ),
        messageBudget,
      );
      const json = JSON.stringify(fitted.blocks);
      assert.ok(!json.includes('"type":"user"') && !json.includes('"type":"link"'), json);
    }
  });

  it("a link cannot break out of its markup, and only web addresses are links", () => {
    assert.equal(linkUrl("https://ok.example/a|b>c<d e"), "https://ok.example/a%7Cb%3Ec%3Cd%20e");
    for (const url of ["javascript:alert(1)", "slack://x", "https://user:pw@ok.example/", "not a url"])
      assert.equal(linkUrl(url), null);
  });
});

describe("what cannot be seen is written out", () => {
  it("Guarantee (input): Invisible characters, and those that reorder text, are shown as escapes", () => {
    assert.equal(
      escapeInvisible("a\u202Eb\u0000c\td\ne\r\u200B\u{E0041}\uFEFF"),
      "a\\u202Eb\\u0000c\td\ne\\r\\u200B\\u{E0041}\\uFEFF",
    );
    for (let point = 0; point < 0xa0; point += 1) {
      const char = String.fromCodePoint(point);
      const plain = (point >= 0x20 && point < 0x7f) || char === "\n" || char === "\t";
      assert.equal(escapeInvisible(char) === char, plain, `U+${point.toString(16)}`);
    }
    for (const [from, to] of [
      [0x200b, 0x200f],
      [0x202a, 0x202e],
      [0x2060, 0x206f],
    ] as const) {
      for (let point = from; point <= to; point += 1)
        assert.match(escapeInvisible(String.fromCodePoint(point)), /^\\u/);
    }
  });

  it("ordinary letters, emoji and our own icons stay as they are, and doing it twice changes nothing", () => {
    const text = "Grüße, 你好, שלום, ▶️ ✅ Ω";
    assert.equal(escapeInvisible(text), text);
    assert.equal(escapeInvisible(escapeInvisible("\u202E")), escapeInvisible("\u202E"));
  });
});

describe("limits", () => {
  it("every message and view is within Slack's limits, by our check and by the local Slack's", async () => {
    await fc.assert(
      fc.property(anyMessage, (any) => {
        const fitted = fit(sanitizeMessage(any), messageBudget);
        assert.deepEqual(checkBlocks(fitted.blocks, "message"), []);
        assert.deepEqual(slackSays(fitted.blocks, "message", "/blocks"), []);
        assert.deepEqual(
          slackSays(answerView("An answer of the bot with a long title", any).blocks, "modal", "/view"),
          [],
        );
        assert.deepEqual(slackSays(homeView(any).blocks, "home", "/view"), []);
      }),
      { numRuns: 200 },
    );
  });

  it("nothing is cut: each part stands in the message or whole in a file", async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 900 }), { minLength: 1, maxLength: 8 }), (sizes) => {
        const parts = sizes.map(
          (size, index): Part => ({
            kind: "code",
            text: Array.from({ length: size }, (_, line) => `${index}:${line}`).join("\n"),
          }),
        );
        const fitted = fit(message("m", parts), messageBudget);
        const shown = JSON.stringify(fitted.blocks);
        for (const part of parts) {
          const whole = partText(part);
          const inFile = fitted.attachments.find(({ text }) => text === whole);
          assert.ok(
            inFile !== undefined ? shown.includes(inFile.name) : shown.includes(JSON.stringify(whole).slice(1, -1)),
          );
        }
      }),
      { numRuns: 100 },
    );
  });
});

describe("what is dangerous is seen, or cannot be approved", () => {
  it("Guarantee (slack): Risks stay visible beside a diff of any length, and a diff that does not fit is attached whole", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 10_000 }), fc.nat(), (lines, place) => {
        const diff = Array.from({ length: lines }, (_, line) =>
          line === place % lines ? "+ privileged: true" : `+ key${line}: value`,
        ).join("\n");
        const card = message("Apply 1 object", [
          { kind: "heading", text: "Apply deployment/checkout" },
          { kind: "text", icon: "high", text: ["Container app becomes privileged: true"] },
          { kind: "code", text: diff },
          { kind: "buttons", buttons: [{ action: "open-approve", label: "Approve", value: "r-1:1" }] },
        ]);
        const fitted = fit(card, messageBudget);
        const shown = JSON.stringify(fitted.blocks);
        assert.ok(shown.includes("becomes privileged: true"));
        assert.ok(shown.includes(JSON.stringify(diff).slice(1, -1)) || fitted.attachments[0]?.text === diff);
        if (fitted.attachments.length > 0) assert.match(shown, /sha256 [0-9a-f]{12}/);
        assert.ok(shown.includes("open-approve"));
      }),
      { numRuns: 1_000 },
    );
  });

  it("Guarantee (slack): A request with more risks than Slack can show cannot be approved", () => {
    const risks = Array.from(
      { length: 400 },
      (_, index): Part => ({ kind: "text", icon: "high", text: [`Risk number ${index} of a long list of risks`] }),
    );
    const buttons: Part = {
      kind: "buttons",
      buttons: [
        { action: "open-approve", label: "Approve", value: "r:1" },
        { action: "open-deny", label: "Deny", value: "r:1" },
      ],
    };
    const fitted = fit(message("card", [...risks, buttons]), messageBudget);
    const shown = JSON.stringify(fitted.blocks);
    assert.equal(fitted.whole, false);
    assert.ok(shown.includes("Risk number 0 ") && shown.includes("open-deny") && !shown.includes("open-approve"));
    assert.match(shown, /can't be approved from here/);
    for (let index = 0; index < 400; index += 1)
      assert.ok(fitted.attachments[0]?.text.includes(`Risk number ${index} `));
  });
});

describe("progress", () => {
  it("is full only when all is done and begins when something is", () => {
    assert.equal(progressBar(0, 5), "▱▱▱▱▱▱▱▱▱▱ 0/5");
    assert.equal(progressBar(1, 100), "▰▱▱▱▱▱▱▱▱▱ 1/100");
    assert.equal(progressBar(99, 100), "▰▰▰▰▰▰▰▰▰▱ 99/100");
    assert.equal(progressBar(3, 3), "▰▰▰▰▰▰▰▰▰▰ 3/3");
    assert.equal(progressBar(0, 0), "▱▱▱▱▱▱▱▱▱▱ 0/0");
  });
});
