// Tests apps with a KSOPS generator on the real kustomize.
import assert from "node:assert/strict";
import { chmodSync, existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { after, type TestContext, test } from "node:test";
import { parseAllDocuments, stringify } from "yaml";
import { isRefusal } from "../../../src/core/refusal.ts";
import { openManifests } from "../../../src/integrations/yaml/manifests.ts";
import { fits } from "../../../src/kubernetes/gitops/live-variables.ts";
import { formatEncrypted } from "../../../src/kubernetes/gitops/placeholders.ts";
import { checkRow } from "../../features/git/locate/check-row.ts";
import { argo, deployment, inContainer, variable } from "../../features/git/locate/layout.ts";
import { buildWithPlugin, encrypted, encryptedSecret, ksopsGenerator, needsHash } from "../../support/ksops.ts";
import { realRenderer, renderingPath } from "../../support/real-renderer.ts";
import { treeOf } from "./jobs.ts";

process.env.PATH = `${await renderingPath()}${delimiter}${process.env.PATH}`;
const ports = { renderer: await realRenderer(), manifests: openManifests({ deadlineMs: 120_000 }) };
after(() => Promise.all([ports.renderer.close(), ports.manifests.close()]));

const uses =
  "          envFrom: [{ secretRef: { name: db } }, { secretRef: { name: mail } }]\n          env: [{ name: URL, value: none }]\n";
const overlay = { namePrefix: "prod-", namespace: "shop", resources: ["../base"], generators: ["ksops.yaml"] };
const files = {
  "base/kustomization.yaml": "resources: [web.yaml]\ngenerators: [ksops.yaml]\n",
  "base/web.yaml": deployment("web", "shop/web:v1", 2, uses),
  "base/ksops.yaml": ksopsGenerator({ files: ["db.enc.yaml", "mail.enc.yaml"] }),
  "base/db.enc.yaml": encryptedSecret("db", "one", needsHash),
  "base/mail.enc.yaml": encryptedSecret("mail", "two", { team: "shop" }),
  "prod/kustomization.yaml": stringify(overlay),
  "prod/ksops.yaml": ksopsGenerator({ files: ["./db.enc.yaml"] }),
  "prod/db.enc.yaml": encryptedSecret("db", "three", { ...needsHash, "kustomize.config.k8s.io/behavior": "replace" }),
};
const app = argo("web", "prod");

async function render(t: TestContext, more: Readonly<Record<string, string>> = {}): Promise<string> {
  const tree = { ...treeOf(t, { ...files, ...more }), matches: () => true };
  const objects = await ports.renderer.render({ app, cluster: app.cluster, trees: [tree] });
  return isRefusal(objects) ? objects.message : JSON.stringify(objects);
}

test("the render is that with the plugin, but for the Secrets' values and hashes", async (t) => {
  const outline = (text: string) =>
    JSON.parse(text, (key, value) => (/^(data|stringData|type)$/.test(key) ? undefined : value));
  const real = JSON.stringify(parseAllDocuments(buildWithPlugin(t, files, "prod")));
  const [, hash = ""] = /prod-db-(\w{10})"/.exec(real) ?? assert.fail(real);
  const own = await render(t);
  assert.deepEqual(outline(own.replaceAll(/__encrypted__HASH[\w-]+/g, hash)), outline(real));
  assert.equal(await render(t), own);
  assert.notEqual(await render(t, { "base/mail.enc.yaml": encryptedSecret("mail", "new", { team: "shop" }) }), own);
});

test("secretFrom gives the keys of its files", async (t) => {
  const entry = { metadata: { name: "all" }, files: ["a.conf"], binaryFiles: ["b=a.conf"], envs: ["c.env"] };
  const text = await render(t, {
    "prod/ksops.yaml": ksopsGenerator({ secretFrom: [entry] }),
    "prod/a.conf": JSON.stringify({ data: encrypted("a") }),
    "prod/c.env": `#${encrypted("note")}\r\nC=${encrypted("c")}\r\nsops_mac=${encrypted("mac")}\r\n`,
  });
  assert.match(text.replaceAll(/__encrypted__VALUE\w+/g, ""), /"data":\{"C":"","a.conf":"","b":""\}/);
});

test("Guarantee (git): an app with KSOPS is rendered without running the program that it names", async (t) => {
  const program = join(treeOf(t, { ksops: '#!/bin/sh\n: > "$0.ran"\n' }).directory, "ksops");
  chmodSync(program, 0o755);
  assert.match(await render(t, { "prod/ksops.yaml": ksopsGenerator({ files: ["db.enc.yaml"] }, program) }), /prod-web/);
  assert.ok(!existsSync(`${program}.ran`));
});

test("what the bot can't know is refused by name", async (t) => {
  const rows: readonly (readonly [string, string, RegExp])[] = [
    ["ksops.yaml", ksopsGenerator({ files: [] }, "./ksops"), /other than the installed ksops/],
    ["ksops.yaml", ksopsGenerator({ secretFromTemplate: ["a"] }), /secretFromTemplate/],
    ["ksops.yaml", ksopsGenerator({ files: ["../../db.enc.yaml"] }), /out.* the repository/],
    ["ksops.yaml", ksopsGenerator({ files: ["gone.yaml"] }), /gone\.yaml/],
    ["db.enc.yaml", encryptedSecret(encrypted("db"), "a"), /metadata in prod\/db.enc.yaml is encrypted/],
    ["db.enc.yaml", encryptedSecret("db", "a", {}, { kind: "Pod" }), /the encrypted Pod/],
    ["kustomization.yaml", "transformers: [ksops.yaml]\n", /the plugin ksops/],
  ];
  for (const [file, text, refusal] of rows) assert.match(await render(t, { [`prod/${file}`]: text }), refusal);
});

test("Guarantee (git): no commit changes a field that depends on what KSOPS decrypts", async () => {
  const source = { kind: "Secret", name: "mail", fieldPath: "data.url" };
  const targets = [{ select: { kind: "Deployment" }, fieldPaths: ["spec.template.spec.containers.0.env.0.value"] }];
  const copying = {
    ...files,
    "prod/kustomization.yaml": stringify({ ...overlay, replacements: [{ source, targets }] }),
  };
  const row = { name: "", files: copying, app, workload: "prod-web" };
  await checkRow({ ...row, set: [variable("URL", "x")], gives: /a value of mail comes from an encrypted file/ }, ports);
  await checkRow({ ...row, set: [inContainer("envFrom", [])], gives: /the hash in the name of prod-db/ }, ports);
});

test("an unknown hash fits only the name of its own Secret", () => {
  const name = `db-${formatEncrypted("HASH", "db", "")}`;
  const names = ["db-2456789bcd", "db-admin-2456789bcd", "db-admin", "db"];
  assert.deepEqual(
    names.filter((live) => fits(name, live)),
    ["db-2456789bcd"],
  );
});
