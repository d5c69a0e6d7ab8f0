// Tests `locate` on plain manifests, which need no program: the layouts, other apps, and what messages may show.
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { parse } from "yaml";
import { isRefusal, refuse } from "../../../../src/core/refusal.ts";
import { locate } from "../../../../src/features/git/locate/locate.ts";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { plainRenderer } from "../../../support/real-renderer.ts";
import { checkRow } from "./check-row.ts";
import { argo, deployment, image, type Layout, noVariable, type Row, variable, withSearch } from "./layout.ts";
import { plainFieldRows } from "./layouts/fields.ts";
import { plainRows } from "./layouts/plain.ts";

const ports = { renderer: plainRenderer(), manifests: openManifests({ deadlineMs: 120_000 }) };
after(() => Promise.all([ports.renderer.close(), ports.manifests.close()]));

const file = "web/web.yaml";
const web = deployment("web", "shop/web:1.0");
const usual: Row = {
  name: "",
  files: { [file]: web },
  app: argo("web", "web"),
  set: [image("shop/web:1.1")],
  gives: { [file]: ["-          image: shop/web:1.0", "+          image: shop/web:1.1"] },
};
const check = (row: Partial<Row>) => checkRow({ ...usual, ...row }, ports);
const found = (layout: Partial<Layout>) => withSearch({ ...usual, ...layout }, ports, locate);

describe("plain manifests", () => {
  for (const row of [...plainRows, ...plainFieldRows]) test(row.name, () => checkRow(row, ports));
});

test("Guarantee (git): an edit changes what another app renders only at a place that the configuration names", async () => {
  const others = [argo("canary", "web")];
  await check({ others, gives: /also changes canary: containers.app.image of Deployment web\./ });
  await check({
    others,
    place: { file, path: "spec.template.spec.containers[0].image" },
    changes: ["web", "canary"],
    renders: 5,
  });
  await check({
    others,
    place: { file: "web/other.yaml", path: null },
    gives: /Only the place that the configuration names/,
  });
});

test("Guarantee (git): an app that can't be rendered blocks an edit if it may read the file", async () => {
  const others = [argo("plugin", { path: "tools", plugin: { name: "helmfile" } }), argo("gone", "no/such/folder")];
  const withTool = (text: string) => ({ files: { [file]: web, "tools/a/list.txt": text }, others });
  await check(withTool("../../docs/web.yaml"));
  await check({ ...withTool("../../web/{{ .Name }}.yaml"), gives: /may change plugin/ });
  await check({ files: { [file]: web, "tools/all": { linkTo: "../web" } }, others, gives: /may change plugin/ });
});

test("Guarantee (git): a refusal names neither an app that the person can't read nor its files", async () => {
  const hidden = { ...argo("secret-project", "web"), title: null };
  for (const layout of [
    { others: [hidden] },
    { app: hidden, others: [argo("canary", "web")] },
    { app: hidden, files: { [file]: `${web}]` } },
  ]) {
    const refusal = await found(layout);
    assert.ok(isRefusal(refusal));
    assert.doesNotMatch(refusal.message, layout.app === undefined ? /secret-project/ : /secret-project|web\.yaml/);
  }
});

test("Guarantee (git): an encrypted file is never changed", async () => {
  const sealed = "apiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata: {name: web}\n";
  for (const text of [`${web}sops:\n  mac: ENC[AES256_GCM,data:abc]\n`, `${web}---\n${sealed}`])
    await check({ files: { [file]: text }, place: { file, path: null }, gives: /encrypted/ });
});

test("Guarantee (git): a file's diff shows no secret, and no line of any length", async () => {
  const env = (value: string) => `          env:\n            - name: DB_PASSWORD\n              value: ${value}\n`;
  const text = deployment("web", "shop/web:1.0", 2, env("correct-horse"));
  const rolledBack = await found({ files: { [file]: text }, set: [variable("DB_PASSWORD", "battery-staple")] });
  assert.deepEqual(
    isRefusal(rolledBack) ? rolledBack : rolledBack.files[0]?.diff,
    ["-", "+"].map((sign) => `${sign}              value: [redacted: assigned secret]`),
  );
  for (const [written, set] of [
    [web, variable("DB_PASSWORD", "correct-horse")],
    [text, noVariable("DB_PASSWORD")],
  ] as const) {
    const changed = await found({ files: { [file]: written }, set: [set] });
    assert.match(isRefusal(changed) ? "" : String(changed.files[0]?.diff), /DB_PASSWORD,. +value: \[redacted/);
  }
  const oneLine = await found({
    files: { "web/web.json": JSON.stringify({ note: "word ".repeat(500), ...parse(text) }) },
  });
  assert.ok(!isRefusal(oneLine));
  const [removed = "", added = ""] = oneLine.files[0]?.diff ?? [];
  assert.match(removed, /^-….{30,60}"shop\/web:1\.0".*DB_PASSWORD.*redacted/);
  assert.match(added, /^\+….*"shop\/web:1\.1"/);
  assert.doesNotMatch(JSON.stringify(oneLine.files), /correct-horse/);
});

test("a file that can't be parsed in time is not passed over", async () => {
  const slow = refuse("slow-manifest", "The manifest took too long.", "Try it again.");
  assert.deepEqual(await withSearch(usual, { ...ports, manifests: { outline: async () => slow } }, locate), slow);
});
