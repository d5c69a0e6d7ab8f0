// Tests the configuration's `places`, and the refusal that lists files and offers an entry.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { locate } from "../../../../src/features/git/locate/locate.ts";
import { placesFor } from "../../../../src/features/git/locate/places.ts";
import { openManifests } from "../../../../src/integrations/yaml/manifests.ts";
import { plainRenderer } from "../../../support/real-renderer.ts";
import { argo, deployment, image, type Layout, replicas, variable, withSearch } from "./layout.ts";
import { offeredEntries, placeProblems, readPlaces, withPlaces } from "./pasted.ts";

const ports = { renderer: plainRenderer(), manifests: openManifests({ deadlineMs: 120_000 }) };
after(() => Promise.all([ports.renderer.close(), ports.manifests.close()]));

const file = "web/web.yaml";
const web = deployment("web", "shop/web:1.0");
const shared: Layout = {
  name: "",
  files: { [file]: web },
  app: argo("web", "web"),
  others: [argo("canary", "web")],
  set: [image("shop/web:1.1")],
};
const find = (layout: Partial<Layout>, entries = "[]") =>
  withSearch({ ...shared, ...layout }, ports, (search) => locate(withPlaces(search, entries)));
async function refusalText(layout: Partial<Layout>, entries?: string): Promise<string> {
  const found = await find(layout, entries);
  assert.ok(isRefusal(found), JSON.stringify(found));
  return `${found.message} ${found.hint}`;
}

test("a pattern fills its parts into the file and the path", () => {
  const workload = { cluster: "prod-eu-1", environment: "production", namespace: "shop", name: "draft-web-worker" };
  for (const [workloads, written, filled] of [
    ["*:*/*", "{environment}/{cluster}/{namespace}/{name}", "production/prod-eu-1/shop/draft-web-worker"],
    ["prod-{region}-{number}:shop/draft-{app}-worker", "{region}/{number}/{app}", "eu/1/web"],
    ["*:s*p/{first}-{name}", "{first} {name}", "draft web-worker"],
    ["*:shop/draft-web-worker*", "a", "a"],
    ["*:shop/draft-web-worker{rest}", "a", undefined],
    ["prod:*/*", "a", undefined],
    ["*:*/*web", "a", undefined],
    ["*:sho*hop/*", "a", undefined],
  ]) {
    const entries = JSON.stringify([{ workloads, value: "image", file: written, path: written }]);
    const [place] = placesFor(readPlaces(entries), workload).places;
    assert.deepEqual([place?.file, place?.path], [filled, filled], workloads);
  }
});

test("a wrong pattern is an error that names the cause", () => {
  for (const [keys, expected] of [
    [{}, /either `workload`/],
    [{ workload: "a:b/c", workloads: "a:b/*" }, /either `workload`/],
    [{ workloads: "a:b/{c,d}" }, /holds only names/],
    [{ workloads: "a:b/*{c}" }, /between two wildcards/],
    [{ workloads: "{a}:b/{a}" }, /a name of its own/],
    [{ workloads: "a:b/*", file: "{Name}.yaml" }, /“\{Name\}” can't be filled in\. Use \{cluster\}/],
    [{ workloads: "a:b/*", file: "apps/*.yaml" }, /“\*” can't be filled in/],
    [{ workloads: "a:b/*", value: "replicas", path: "{container}" }, /“\{container\}” can't/],
  ] as const)
    assert.match(placeProblems({ value: "image", file: "f", ...keys }), expected);
});

test("Guarantee (git): an entry of places with the key workload is never a pattern", async () => {
  const entries = `[{ workload: "prod:shop/*", value: image, file: ${file} }]`;
  assert.match(await refusalText({}, entries), /also changes.* canary.*Write `workloads`/);
  const literal = readPlaces('[{ workload: "a:b/c", value: image, file: "{name}.yaml" }]');
  assert.deepEqual(placesFor(literal, { cluster: "a", environment: "", namespace: "b", name: "c" }).places, literal);
});

test("the workload's own entry wins, then the first pattern that sets the field, then the search", async () => {
  const pattern = (more: string) => `{ workloads: "*:*/*", value: image, ${more} }`;
  const right = pattern('file: "{name}/{name}.yaml", path: "spec.template.spec.containers.{container}.image"');
  const wrong = [pattern('file: "{name}/values.yaml"'), pattern(`file: ${file}, path: metadata.annotations.tag`)];
  const atPattern = await find({}, `[${[...wrong, right]}]`);
  assert.ok(!isRefusal(atPattern) && atPattern.isAtPlace, JSON.stringify(atPattern));
  const searched = await find({ others: [] }, `[${wrong}]`);
  assert.ok(!isRefusal(searched) && !searched.isAtPlace, JSON.stringify(searched));
  assert.match(await refusalText({}, `[${wrong}]`), /also changes.* canary/);
  const own = '{ workload: "prod:shop/web", value: image, file: gone.yaml }';
  assert.match(await refusalText({}, `[${right}, ${own}]`), /does not read gone\.yaml.*put this first in/s);
});

test("Guarantee (git): the entry that a refusal offers is valid configuration, and gives the edit", async () => {
  const odd = 'web/no: #1 "é".yaml';
  for (const layout of [{}, { set: [replicas(3)] }, { files: { [odd]: web } }]) {
    const text = await refusalText(layout);
    assert.match(text, /The present value is in web\/.*\.yaml:\d+\..*also changes canary\.\n`- \{.*\}`$/s);
    const found = await find(layout, offeredEntries(text)[0]);
    assert.deepEqual(isRefusal(found) ? found : found.renders.map(({ app }) => app.title), ["web", "canary"]);
  }
  const unrenderable = [argo("plugin", { path: "web", plugin: { name: "helmfile" } })];
  assert.deepEqual(offeredEntries(await refusalText({ others: unrenderable })), []);
});

test("Guarantee (git): a refusal lists no encrypted file, no file of another app, and no file with a secret's value", async () => {
  const others = [argo("canary", "web"), { ...argo("hidden", "hidden"), title: null }];
  const files = {
    [file]: deployment("web", "shop/web:1.0", 2, "          env: [{ name: DB_PASSWORD, value: correct-horse }]\n"),
    "hidden/web.yaml": web,
    "ci/web.json": '{\r\n"tag": "1.0", "DB_PASSWORD": "correct-horse"\r\n}',
    "ci/web-sealed.yaml": "tag: 1.0\nsops:\n  mac: ENC[abc]\n",
    "ci/web-later.yaml": "tag: 1.0.1 # was 11.0\n",
    "ci/other.yaml": "tag: 1.0\n",
  };
  const text = await refusalText({ files, others });
  assert.match(text, /is in web\/web\.yaml:17\. The app does not read ci\/web\.json:2, where/);
  assert.doesNotMatch(text, /hidden|sealed|later|other\.yaml/);
  const secret = await refusalText({ files, others, set: [variable("DB_PASSWORD", "battery-staple")] });
  assert.doesNotMatch(secret, /horse|staple|ci\/|present value/);
  assert.doesNotMatch(await refusalText({ files, app: { ...shared.app, title: null } }), /\.yaml|\.json/);
});

test("a refusal lists six files, and says that there are more", async () => {
  const copies = Object.fromEntries(Array.from({ length: 45 }, (_, index) => [`ci/web-${index}.yaml`, "tag: 1.0\n"]));
  const text = await refusalText({ files: { [file]: web, ...copies } });
  assert.equal(text.match(/\.yaml:\d+/g)?.length, 6);
  assert.match(text, /Further files may hold it/);
});

test("a short tag is found neither in an API version nor in a count", async () => {
  const files = {
    [file]: deployment("web", "shop/web:v2"),
    "ci/web.yaml": "apiVersion: v2\nreplicas: 2\nport: 2\nappVersion: 2\n",
    "ci/web-chart.yaml": "apiVersion: v2\n",
  };
  const text = await refusalText({ files });
  assert.match(text, /is in web\/web\.yaml:17\. The app does not read ci\/web\.yaml:4, where/);
});
