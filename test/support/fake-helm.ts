// A fake `helm` for `rollback` and `upgrade`. It sends Helm's writes, in Helm's order, to its kubeconfig's server.
// It stores hooks and does not run them.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { json } from "node:stream/consumers";
import { gunzipSync, gzipSync } from "node:zlib";
import { type Json, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { renderFolder } from "./fake-helm-render.ts";

const [action, name = "", base = "", ...flags] = process.argv.slice(2);
if (action !== "rollback" && action !== "upgrade") throw new Error(`the fake helm has no command ${action}`);
const namespace = flags.find((flag) => flag.startsWith("--namespace="))?.split("=")[1];
const upgraded =
  action === "upgrade" ? { name, namespace: namespace ?? "", ...renderFolder(base, readFileSync(0, "utf8")) } : null;
if (flags.includes("--dry-run=server")) {
  writeFileSync(1, JSON.stringify(upgraded));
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
  return `/${root}/${version}/namespaces/${namespace}/${resource}/${textAt(object, "metadata", "name")}`;
}

const stored = await send("GET", `${secrets}?labelSelector=${encodeURIComponent(`owner=helm,name=${name}`)}`);
const history = new Map(listAt(stored, "items").map((one) => [numberAt(releaseOf(one), 0, "version"), releaseOf(one)]));
const last = Math.max(...history.keys());
const description = upgraded === null ? `Rollback to ${base}` : "Upgrade complete";
const next = { ...(upgraded ?? history.get(Number(base))), version: last + 1, info: { description } };
const objectsOf = (release: JsonObject | undefined): readonly JsonObject[] =>
  parseAllDocuments(textAt(release, "manifest")).map((document) => mapAt(document.toJSON() as Json));

async function applyObjects(): Promise<void> {
  for (const object of objectsOf(next)) {
    const path = pathOf(object);
    const exists = (await call("GET", path)).isOk;
    await send(exists ? "PATCH" : "POST", exists ? path : path.replace(/\/[^/]+$/, ""), object);
  }
  const kept = objectsOf(next).map(pathOf);
  for (const path of objectsOf(history.get(last)).map(pathOf)) if (!kept.includes(path)) await send("DELETE", path);
}

try {
  await send("POST", secrets, secretOf(next, `pending-${action}`));
  let status = "failed";
  try {
    await applyObjects();
    status = "deployed";
  } finally {
    await send("PUT", `${secrets}/${secretName(last)}`, secretOf(history.get(last) ?? {}, "superseded"));
    await send("PUT", `${secrets}/${secretName(last + 1)}`, secretOf(next, status));
  }
} catch (error) {
  process.stderr.write(`Error: ${(error as Error).message}\n`);
  process.exitCode = 1;
}
