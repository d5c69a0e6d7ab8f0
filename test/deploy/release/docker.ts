// Plays `docker` without an engine. The real buildx runs every command but `build`, for which this pushes a small image.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";

const [, ...args] = process.argv.slice(2);
const real = spawnSync(process.env.TEST_BUILDX ?? "", args, { stdio: args[0] === "build" ? "pipe" : "inherit" });
if (args[0] !== "build") process.exit(real.status ?? 1);
// It took the flags, and got as far as looking for the engine.
assert.match(String(real.stderr), /no-engine\.sock/);

const flags = (name: string) => args.flatMap((arg) => (arg.startsWith(`--${name}=`) ? arg.slice(name.length + 3) : []));
const pairs = (list: readonly string[]) => Object.fromEntries(list.map((pair) => pair.split("=")));
const output = pairs(flags("output").join().split(","));
assert.equal(output["push-by-digest"], "true");
const [host = "", ...path] = output.name.split("/");
const base = `https://${host}/v2/${path.join("/")}`;
const { auths } = JSON.parse(readFileSync(join(process.env.DOCKER_CONFIG ?? "", "config.json"), "utf8"));
const authorization = `Basic ${auths[host].auth}`;
const digestOf = (bytes: Buffer) => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

async function push(kind: string, content: Buffer | object) {
  const mediaType = `application/vnd.oci.image.${kind}`;
  const isManifest = /^(manifest|index)/.test(kind);
  const body = Buffer.isBuffer(content)
    ? content
    : Buffer.from(JSON.stringify(isManifest ? { schemaVersion: 2, mediaType, ...content } : content));
  const digest = digestOf(body);
  const upload = async () =>
    (await fetch(`${base}/blobs/uploads/`, { method: "POST", headers: { authorization } })).headers.get("location");
  const url = isManifest ? `${base}/manifests/${digest}` : `${await upload()}&digest=${digest}`;
  const headers = { authorization, "content-type": isManifest ? mediaType : "application/octet-stream" };
  const answer = await fetch(url, { method: "PUT", headers, body: new Uint8Array(body) });
  assert.equal(answer.status, 201, await answer.text());
  return { mediaType, digest, size: body.length };
}

/** Its one file is the list of libraries, where the real image has it. */
async function pushImage(platform: string) {
  const [os, architecture] = platform.split("/");
  const layer = execFileSync("tar", ["-c", "--transform=s,^dist,app,", "dist/sbom.cdx.json"]);
  const config = { Labels: pairs(flags("label")), Env: flags("build-arg") };
  const rootfs = { type: "layers", diff_ids: [digestOf(layer)] };
  const manifest = await push("manifest.v1+json", {
    config: await push("config.v1+json", { os, architecture, config, rootfs }),
    layers: [await push("layer.v1.tar+gzip", gzipSync(layer))],
  });
  return { ...manifest, platform: { os, architecture } };
}

// BuildKit lists its own provenance as a further platform.
const platforms = ["unknown/unknown", ...flags("platform").join().split(",")];
const index = await push("index.v1+json", { manifests: await Promise.all(platforms.map(pushImage)) });
writeFileSync(flags("metadata-file").join(), JSON.stringify({ "containerimage.digest": index.digest }));
