// Tests how a here-document is read: as a shell does, and with the repairs that pasted text needs.

import assert from "node:assert/strict";
import { test } from "node:test";
import { repairPasted } from "../../src/language/guessing/manifests/pasted-text.ts";
import { expandHereDocument, splitHereDocument } from "../../src/language/guessing/shell/here-document.ts";

const apply = "kubectl apply -f -";

test("each spelling gives the same command and text", () => {
  for (const script of [
    `${apply} <<EOF\na: 1\nEOF`,
    `${apply} << "END-1"\r\na: 1\r\nEND-1\r\n`,
    `${apply} <<‘EOF’\na: 1\nEOF`,
    `${apply} <<\\EOF\na: 1\nEOF`,
    `${apply} <<-EOF\n\t\ta: 1\n\tEOF`,
    `\uFEFF# a comment\n$ cat <<EOF | ${apply}\na: 1\nEOF`,
    "kubectl apply \\\n  -f - <<EOF\na: 1\nEOF",
  ]) {
    const { command, text, after } = splitHereDocument(script) ?? {};
    assert.deepEqual({ command, text, after }, { command: apply, text: "a: 1", after: [] }, script);
  }
});

test("the word ends it only at the document's own depth", () => {
  const text = "script: |\n  cat <<EOF\n  EOF\nb: 2";
  assert.equal(splitHereDocument(`${apply} <<EOF\n${text}\nEOF`)?.text, text);
  assert.equal(splitHereDocument(`${apply} <<EOF\na: 1`)?.after, null);
  assert.equal(splitHereDocument(`${apply} <<< "a: 1"`), null);
  assert.equal(splitHereDocument("a: 1\nb: cat <<EOF"), null);
});

test("without quotes, a backslash works as in a shell, and what a shell would fill in is refused", () => {
  const expand = (word: string, text: string) =>
    expandHereDocument(splitHereDocument(`${apply} <<${word}\n${text}\nEOF`));

  assert.equal(expand("EOF", "a: \\$b \\\\ \\n 5$ \\\nc"), "a: $b \\ \\n 5$ c");
  assert.equal(expand("'EOF'", "a: $b \\\\ `c`"), "a: $b \\\\ `c`");
  for (const text of ["$b", "$" + "{b:-1}", "$(date)", "`date`", "$1", "\\\\$b"])
    assert.equal(expand("EOF", `a: ${text}`).code, "missing-argument", text);
});

test("curly quotes and no-break spaces are repaired where they are syntax, and always named", () => {
  assert.deepEqual(repairPasted("a:\n\u00a0\u00a0b: [“1”, ‘2’]\nc: it’s “so” here"), {
    text: "a:\n  b: [\"1\", '2']\nc: it’s “so” here",
    notes: [
      "No-break spaces before its lines became plain ones.",
      "Curly quotes around values became straight ones.",
      "It has curly quotes within a value, which were kept.",
    ],
  });
});
