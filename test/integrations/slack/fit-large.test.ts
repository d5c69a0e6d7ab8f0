// Tests messages that are far too long for Slack: the work of fitting them, and the file with their whole text.
import assert from "node:assert/strict";
import { test } from "node:test";
import { message, type Piece } from "../../../src/core/messages/message.ts";
import { fit, messageBudget } from "../../../src/integrations/slack/render/fit.ts";

/** Counts how often the text of a line is read while the message is fitted. */
function readsPerLine(lines: number, more: { readonly icon?: "ok" }): number {
  let reads = 0;
  const parts = Array.from(
    { length: lines },
    (_, index): Piece => ({
      kind: "text",
      ...more,
      get text() {
        reads += 1;
        return [`production:shop/configmap/settings-${index} was written, and read back as it was approved.`];
      },
    }),
  );
  assert.equal(fit(message("A card", parts), messageBudget).whole, false);
  return reads / lines;
}

test("five times the lines take no more work for each line, whether or not they can move into files", () => {
  for (const more of [{ icon: "ok" } as const, {}]) assert.ok(readsPerLine(1_000, more) <= readsPerLine(200, more));
});

const fitLines = (last: string) => {
  const lines = [...Array.from({ length: 300 }, (_, index) => `Object ${index} was written.`), last];
  const parts = lines.map((line): Piece => ({ kind: "text", icon: "ok", text: [line] }));
  return fit(message("A card", parts), messageBudget);
};

test("a message whose text has changed names a new file, since a thread takes each name once", () => {
  const [first, again, later] = [fitLines("It runs."), fitLines("It runs."), fitLines("It is done.")];
  const [file] = later.attachments;

  assert.equal(first.attachments[0]?.name, again.attachments[0]?.name);
  assert.notEqual(first.attachments[0]?.name, file?.name);
  assert.match(file?.text ?? "", /It is done\.$/);
  assert.ok(JSON.stringify(later.blocks).includes(`in the file ${file?.name}.`));
});

test("a message that asks for no approval does not say that it can't be approved", () => {
  assert.doesNotMatch(JSON.stringify(fitLines("It runs.").blocks), /approved/);
});
