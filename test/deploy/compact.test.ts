// Tests that compacting built code changes no value, and keeps the paths of modules, licences and the program's own code.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { compactLibraries } from "../../deploy/compact.ts";

const library = [
  "// node_modules/a/index.js",
  "/*! Copyright A */",
  "function none() {",
  "    return /* dropped",
  "    */ 1;",
  "}",
  "function texts() {",
  "    // dropped",
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the code under test.
  "    return [`ü🙂\n    // kept ${[1].map((n) => `\n      ${n}`)}\n  `, '  /* kept */', /\\/\\/ kept/.source];",
  "}",
].join("\n");
const own = "// src/b.ts\nfunction result() {\n  // why\n  return JSON.stringify([none(), texts()]);\n}\nresult();\n";

test("libraries lose their indentation and comments, and compute the same", () => {
  const code = `${library}\n\n${own}`;
  const compact = compactLibraries("chunk.js", code);
  assert.equal(runInNewContext(compact), runInNewContext(code));
  assert.ok(compact.startsWith("// node_modules/a/index.js\n/*! Copyright A */\nfunction none() {\nreturn"));
  assert.doesNotMatch(compact, /dropped/);
  assert.ok(compact.endsWith(`\n${own}`));
});
