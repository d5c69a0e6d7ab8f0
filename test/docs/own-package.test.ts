// Countersign is in no public registry, where anybody can take its name. No page or message may send people there.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";

const flags = String.raw`(?:\s+-\S*)*`;
const name = String.raw`\s+["']?countersign(?![\w./-])`;
const withoutInstall = String.raw`(?!${flags}\s+--no(?:-install)?\s)`;

const fetchesByName = [
  String.raw`\b(?:npx|npm (?:exec|x))${withoutInstall}${flags}(?:${name}|\s+--package=countersign\b)`,
  String.raw`\b(?:npm|pnpm|yarn|bun)${flags}(?: global)? (?:i|install|add|dlx|update)${flags}${name}`,
  String.raw`\b(?:bunx|pnpx|docker (?:pull|run))${flags}${name}`,
  String.raw`\bhelm repo add countersign\b`,
  // A placeholder for the owner is fine.
  String.raw`\b(?:ghcr|docker|quay)\.io/(?!owner/|OWNER/|acme/)[\w./-]*countersign`,
  String.raw`\b(?:npmjs\.com/package|artifacthub\.io/\S+|shields\.io/npm/\w+)/countersign`,
].map((pattern) => new RegExp(pattern));

const isUnsafe = (line: string): boolean => fetchesByName.some((pattern) => pattern.test(line));

test("the check tells a command that may fetch from one that can't", () => {
  const unsafe = [
    ...["npx countersign init", "`npx -y countersign@latest`", "npm exec -- countersign", "npx -p countersign x"],
    ...["npm i countersign", "npm install -g countersign", "pnpm dlx countersign", "yarn global add countersign"],
    ...["docker pull countersign:1", "helm install a oci://ghcr.io/countersign/charts/countersign"],
  ];
  const safe = ["npx --no-install countersign", "npm install ./countersign-*.tgz", "npm run -s countersign -- init"];
  assert.deepEqual([...unsafe, ...safe].filter(isUnsafe), unsafe);
});

const files = globSync(
  ["*.{md,yaml}", "{bench,demo,deploy,docs,examples,src}/**/*.{md,ts,yaml,yml,txt,tpl,sh}", "test/**/*.md"],
  { exclude: ["**/node_modules/**"] },
);
const linesWhere = (fits: (line: string) => boolean, among: readonly string[]): readonly string[] =>
  among.flatMap((file) =>
    readFileSync(file, "utf8")
      .split("\n")
      .filter((line) => line.includes("countersign") || file.endsWith(".md"))
      .filter(fits)
      .map((line) => `${file}: ${line.trim()}`),
  );

test("no page, example or message has a command that can fetch a stranger's package or image of this name", () => {
  assert.deepEqual(linesWhere(isUnsafe, files), [], "Write: npx --no-install countersign, or npm install ./FILE");
});

test("no page calls Countersign's package or image published, while the page on releases says that none is", () => {
  const isUnpublished = readFileSync("docs/develop/releases.md", "utf8").includes("No release has been published");
  const claim = /\b(?:the|our) (?:published|official|prebuilt) (?:program|package|image)\b/i;
  const pages = files.filter((file) => file.endsWith(".md"));
  assert.deepEqual(
    linesWhere((line) => isUnpublished && claim.test(line), pages),
    [],
  );
});
