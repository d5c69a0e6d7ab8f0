// Whoever is sent to a place in the docs finds it: by messages of the program, by alerts, and by links.
import assert from "node:assert/strict";
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { componentCatalog } from "../../src/core/components.ts";
import { hasAnchor, headingsOf } from "./headings.ts";

const markdownFiles = globSync(["*.md", "{bench,demo,deploy,docs,src,test}/**/*.md"], {
  exclude: ["**/node_modules/**"],
});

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
  for (const file of markdownFiles)
    for (const [link, page = "", anchor] of readFileSync(file, "utf8").matchAll(/\]\(([^)#\s:]*)(?:#([^)]+))?\)/g)) {
      const target = page === "" ? file : join(dirname(file), page);
      if (!existsSync(target) || (anchor !== undefined && !hasAnchor(target, anchor))) dead.push(`${file} → ${link}`);
    }
  assert.deepEqual(dead, []);
});

test("every path of the repository that a Markdown file names exists", () => {
  const paths = /(?<![\w/.@-])(?:src|test|demo|bench|docs)\/[\w./*-]*[\w/*]/g;
  const lost = markdownFiles.flatMap((file) =>
    (readFileSync(file, "utf8").match(paths) ?? [])
      // The changelog says where pages were before.
      .filter((path) => !(file === "CHANGELOG.md" && path.startsWith("docs/")))
      // A word in capitals, as in `src/features/NAME/`, stands for any name.
      .filter((path) => globSync(path.replace(/\b[A-Z]{3,}\b(?!\.md)/g, "*")).length === 0)
      .map((path) => `${file} → ${path}`),
  );
  assert.deepEqual(lost, []);
});

test("the index has one line for each page of the docs", () => {
  const listed = [...readFileSync("docs/README.md", "utf8").matchAll(/^- \[.+?\]\((.+?)\): \S/gm)]
    .map(([, page = ""]) => join("docs", page))
    .filter((page) => page.startsWith("docs/"));
  assert.deepEqual(listed.toSorted(), globSync("docs/**/*.md", { exclude: ["docs/README.md"] }).toSorted());
});
