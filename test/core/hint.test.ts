// A hint's parts, and the text that is printed from them.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  adminPart,
  advicePart,
  commandsIn,
  examplePart,
  formatHint,
  type Hint,
  hintLines,
  joinLines,
  mapCommands,
  newLine,
  retypePart,
  toParts,
  usagePart,
  withoutAdvice,
} from "../../src/core/hint.ts";

const printed: readonly (readonly [Hint, string])[] = [
  [["Leave it out.", usagePart("help scale")], "Leave it out. Usage: `/ops help scale`"],
  [[retypePart("scale web 2"), "It is quick."], "Type `/ops scale web 2`. It is quick."],
  [retypePart("top pods", "top nodes"), "Type `/ops top pods` or `/ops top nodes`"],
  [[examplePart("top pods"), newLine, "Or wait."], "Example: `/ops top pods`\nOr wait."],
  [{ kind: "can-i", verb: "set image", words: ["shop/web"] }, "Details: `/ops can-i set-image shop/web`"],
  [adminPart("check its url."), "Admin: check its url."],
  [joinLines(["", "Wait.", [], ["", "Then retry."], ""]), "Wait.\nThen retry."],
];

test("parts are printed with their labels, and without empty lines", () => {
  for (const [hint, text] of printed) assert.equal(formatHint(hint), text);
});

test("commands are listed and replaced in parts and in advice alike", () => {
  const parts = toParts(["See `/ops status web` first.", retypePart("scale web 2"), usagePart("help scale")]);
  assert.deepEqual(commandsIn(parts), ["status web", "scale web 2", "help scale"]);

  const moved = mapCommands(parts, (command) => command.replace("web", "$&-cart"));
  assert.equal(
    formatHint(moved),
    "See `/ops status web-cart` first. Type `/ops scale web-cart 2`. Usage: `/ops help scale`",
  );
});

test("a command of several lines is not one to type", () => {
  assert.deepEqual(commandsIn([examplePart("sql shop -- SELECT\n1")]), []);
});

test("advice is dropped by its topic, and not by its words", () => {
  const parts = toParts([
    "Sign in.",
    newLine,
    advicePart("sign-in", "Sign in."),
    newLine,
    advicePart("own-kubectl", "Ask."),
  ]);
  assert.equal(formatHint(withoutAdvice("sign-in", parts)), "Sign in.\nAsk.");
});

test("the lines of a hint include those within advice", () => {
  const lines = hintLines(toParts(["One.\nTwo.", examplePart("top pods"), newLine, "Three."]));
  assert.deepEqual(lines.map(formatHint), ["One.", "Two. Example: `/ops top pods`", "Three."]);
});
