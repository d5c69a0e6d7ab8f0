// Whoever is sent to a place in the docs finds it: by messages of the program, by alerts, and by links.
import assert from "node:assert/strict";
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { componentCatalog } from "../../src/core/components.ts";
import { hasAnchor, headingsOf } from "./headings.ts";

test("every page of the docs that a message names is there, with the heading that it names", () => {
  const lost: string[] = [];
  let headings = 0;
  for (const file of globSync(["src/**/*.ts", "deploy/**/*.{yaml,txt,tpl}"])) {
    const text = readFileSync(file, "utf8");
    for (const [place, page = "", anchor, heading] of text.matchAll(
      /\b(docs\/[\w/-]+\.md)(?:#([a-z][\w-]*)|,? “([^”]+)”)?/g,
    )) {
      const isThere =
        existsSync(page) &&
        (anchor === undefined || hasAnchor(page, anchor)) &&
        (heading === undefined || headingsOf(page).includes(heading));
      if (!isThere) lost.push(`${file} → ${place}`);
      if (heading !== undefined) headings += 1;
    }
  }
  assert.deepEqual(lost, []);
  assert.ok(headings >= 3, "what doctor says is among them");
});

test("every runbook that a message names is there", () => {
  const named = globSync("src/**/*.ts").flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(/\brunbook (Countersign\w+)/gi)].map(([, name = ""]) => name),
  );
  const books = headingsOf("docs/operate/alerts.md");
  const lost = [...named, ...Object.values(componentCatalog).map(({ alert }) => alert)].filter(
    (name) => !books.includes(name),
  );
  assert.deepEqual(lost, []);
});

test("every relative link leads to a file and a heading that exist", () => {
  const dead: string[] = [];
  for (const file of globSync(["docs/**/*.md", "*.md", "demo/*.md", "bench/*.md"]))
    for (const [link, page = "", anchor] of readFileSync(file, "utf8").matchAll(/\]\(([^)#\s:]*)(?:#([^)]+))?\)/g)) {
      const target = page === "" ? file : join(dirname(file), page);
      if (!existsSync(target) || (anchor !== undefined && !hasAnchor(target, anchor))) dead.push(`${file} → ${link}`);
    }
  assert.deepEqual(dead, []);
});
