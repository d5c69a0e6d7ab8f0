// A fake `helm` for `install`, `upgrade`, `rollback` and `uninstall`. It sends Helm's writes, in Helm's order, to its kubeconfig's server.
// It stores hooks and does not run them. `template` prints only the chart's own `crds` folder.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { json } from "node:stream/consumers";
import { gunzipSync, gzipSync } from "node:zlib";
import { type Json, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { readChart, renderRelease } from "./fake-helm-render.ts";

const [action = "", name = "", ...flags] = process.argv.slice(2);
const [base = ""] = flags;
if (!["install", "upgrade", "rollback", "uninstall", "template"].includes(action))
  throw new Error(`the fake helm has no command ${action}`);
if (action === "template") {
  const crds = [...(await readChart(base))].filter(([path]) => path.startsWith("crds/"));
  writeFileSync(1, crds.map(([, text]) => `---\n${text}\n`).join(""));
  process.exit(0);
}
const namespace = flags.find((flag) => flag.startsWith("--namespace="))?.split("=")[1] ?? "";
const hasChart = action === "install" || action === "upgrade";
const rendered = hasChart ? { namespace, ...(await renderRelease(name, base, readFileSync(0, "utf8"))) } : null;
if (flags.includes("--dry-run=server")) {
  writeFileSync(1, JSON.stringify(rendered));
  process.exit(0);
}
// A dry run ends before this, the slowest part of the start.
const { parseAllDocuments } = await import("yaml");
const kubeconfig = JSON.parse(readFileSync(process.env.KUBECONFIG ?? "", "utf8")) as Json;
const server = textAt(kubeconfig, "clusters", 0, "cluster", "server");
const secrets = `/api/v1/namespaces/${namespace}/secrets`;
const secretName = (revision: number): string => `sh.helm.release.v1.${name}.v${revision}`;

/** `fetch` would take most of this program's time to load. */
async function call(method: string, path: string, body?: JsonObject): Promise<{ isOk: boolean; answer: JsonObject }> {
  const headers = { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
  const url = `${server}${path}${body ? "?fieldManager=helm" : ""}`;
  const sent = request(url, { method, headers }).end(body && JSON.stringify(body));
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return { isOk: (response.statusCode ?? 500) < 300, answer: mapAt((await json(response)) as Json) };
}

async function send(method: string, path: string, body?: JsonObject): Promise<JsonObject> {
  const { isOk, answer } = await call(method, path, body);
  if (!isOk) throw new Error(textAt(answer, "message"));
  return answer;
}

/** Helm stores a release as gzipped JSON in base64, which the Secret encodes once more. */
function releaseOf(secret: Json): JsonObject {
  const packed = Buffer.from(atob(textAt(secret, "data", "release")), "base64");
  return mapAt(JSON.parse(gunzipSync(packed).toString()) as Json);
}

function secretOf(release: JsonObject, status: string): JsonObject {
  const revision = numberAt(release, 0, "version");
  const packed = gzipSync(JSON.stringify({ ...release, info: { ...mapAt(release, "info"), status } }));
  return {
    apiVersion: "v1",
    kind: "Secret",
    type: "helm.sh/release.v1",
    metadata: { name: secretName(revision), labels: { owner: "helm", name, status, version: String(revision) } },
    data: { release: btoa(packed.toString("base64")) },
  };
}

function pathOf(object: JsonObject): string {
  const version = textAt(object, "apiVersion");
  const resource = `${textAt(object, "kind").toLowerCase()}s`;
  const root = version === "v1" ? "api" : "apis";
  const place = textAt(object, "metadata", "namespace") || namespace;
  return `/${root}/${version}/namespaces/${place}/${resource}/${textAt(object, "metadata", "name")}`;
}

const stored = await send("GET", `${secrets}?labelSelector=${encodeURIComponent(`owner=helm,name=${name}`)}`);
const history = new Map(listAt(stored, "items").map((one) => [numberAt(releaseOf(one), 0, "version"), releaseOf(one)]));
const last = Math.max(0, ...history.keys());
const current = history.get(last);
const objectsOf = (release: JsonObject | undefined): readonly JsonObject[] =>
  parseAllDocuments(textAt(release, "manifest")).map((document) => mapAt(document.toJSON() as Json));
const update = (release: JsonObject, status: string) =>
  send("PUT", `${secrets}/${secretName(numberAt(release, 0, "version"))}`, secretOf(release, status));

function asOwned(object: JsonObject): JsonObject {
  const metadata = mapAt(object, "metadata");
  const labels = { ...mapAt(metadata, "labels"), "app.kubernetes.io/managed-by": "Helm" };
  const owner = { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": namespace };
  return { ...object, metadata: { ...metadata, labels, annotations: { ...mapAt(metadata, "annotations"), ...owner } } };
}

async function remove(path: string): Promise<void> {
  const { isOk, answer } = await call("DELETE", path);
  if (!isOk && answer.code !== 404) throw new Error(textAt(answer, "message"));
}

async function applyObjects(next: JsonObject): Promise<void> {
  for (const object of objectsOf(next)) {
    const path = pathOf(object);
    const exists = (await call("GET", path)).isOk;
    const isNew = !exists || action === "install";
    await send(
      exists ? "PATCH" : "POST",
      exists ? path : path.replace(/\/[^/]+$/, ""),
      isNew ? asOwned(object) : object,
    );
  }
  const kept = objectsOf(next).map(pathOf);
  for (const path of objectsOf(current).map(pathOf)) if (!kept.includes(path)) await remove(path);
}

async function addRevision(): Promise<void> {
  if (action === "install" && current !== undefined) throw new Error("cannot reuse a name that is still in use");
  const description = { install: "Install complete", upgrade: "Upgrade complete" }[action] ?? `Rollback to ${base}`;
  const next = { ...(rendered ?? history.get(Number(base))), version: last + 1, info: { description } };
  await send("POST", secrets, secretOf(next, `pending-${action}`));

  let status = "failed";
  try {
    await applyObjects(next);
    status = "deployed";
  } finally {
    if (current !== undefined) await update(current, "superseded");
    await update(next, status);
  }
}

/** Like Helm 3, it does not ask whose an object is. Like any Helm, it goes on if it can't update the revision. */
async function uninstall(): Promise<void> {
  if (current === undefined) throw new Error(`uninstall: Release not loaded: ${name}: release: not found`);
  if (textAt(current, "info", "status") !== "uninstalled") {
    await update(current, "uninstalling").catch(() => undefined);
    for (const object of objectsOf(current))
      if (textAt(object, "metadata", "annotations", "helm.sh/resource-policy") === "") await remove(pathOf(object));
  }

  if (flags.includes("--keep-history")) await update(current, "uninstalled").catch(() => undefined);
  else
    for (const revision of [...history.keys()].sort((a, b) => a - b))
      await send("DELETE", `${secrets}/${secretName(revision)}`);
}

try {
  await (action === "uninstall" ? uninstall() : addRevision());
} catch (error) {
  process.stderr.write(`Error: ${(error as Error).message}\n`);
  process.exitCode = 1;
}
