// Makes images from folders, and pushes them to the node's registry.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { loaderPath } from "../deploy/loader-path.ts";
import { unpacked } from "./programs.ts";

/** containerd speaks plain HTTP to this name. */
export const registry = "localhost:5000";
/** Every node has this image. */
export const busybox = `${registry}/busybox:1`;

export const folderLayer = (folder: string): Buffer =>
  execFileSync("tar", ["-c", "--sort=name", "--mtime=@1", "-C", folder, "."], { maxBuffer: 2 ** 30 });

/** `files` maps paths to their text. All are executable. `fill` may add more below the layer's root. */
export function layerOf(files: Record<string, string | Buffer>, fill = (_root: string): unknown => null): Buffer {
  const root = mkdtempSync(join(tmpdir(), "layer-"));
  chmodSync(root, 0o755);
  mkdirSync(join(root, "tmp"));
  chmodSync(join(root, "tmp"), 0o1777);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  fill(root);
  const layer = folderLayer(root);
  rmSync(root, { recursive: true });
  return layer;
}

export const busyboxLayer = (): Buffer =>
  layerOf({ "/etc/passwd": "root:x:0:0::/:/bin/sh\n" }, (root) => {
    const [program] = globSync(join(unpacked("busybox-static"), "{usr/,}bin/busybox"));
    cpSync(program, join(root, "bin/busybox"));
    for (const name of execFileSync(program, ["--list"], { encoding: "utf8" }).trim().split("\n"))
      if (name !== "busybox") symlinkSync("busybox", join(root, "bin", name));
  });

/** The shared libraries of this machine that the program loads. */
export const librariesLayer = (program: string): Buffer =>
  layerOf({}, (root) => {
    for (const [path] of execFileSync("ldd", [program], { encoding: "utf8" }).matchAll(/\/\S+(?= \()/g))
      cpSync(realpathSync(path), join(root, loaderPath(path)));
  });

async function send(url: string, init: RequestInit): Promise<Headers> {
  const response = await fetch(url, init);
  const text = await response.text();
  if (!response.ok) throw new Error(`${init.method} ${url}: ${response.status} ${text}`);
  return response.headers;
}

/** `name` is such as `shop/cart:v1`. `config` has the keys of an OCI image: `Entrypoint`, `Cmd`, `User`. Returns the reference. */
export async function pushImage(name: string, layers: readonly Buffer[], config: object = {}): Promise<string> {
  const [repository, tag] = name.split(":");
  const base = `http://${registry}/v2/${repository}`;
  const pushBlob = async (body: Buffer, type: string) => {
    const digest = `sha256:${createHash("sha256").update(body).digest("hex")}`;
    const upload = (await send(`${base}/blobs/uploads/`, { method: "POST" })).get("location");
    await send(`${upload}&digest=${digest}`, { method: "PUT", body });
    return { mediaType: `application/vnd.oci.image.${type}`, digest, size: body.length };
  };
  const pushed = await Promise.all(layers.map((layer) => pushBlob(layer, "layer.v1.tar")));
  const rootfs = { type: "layers", diff_ids: pushed.map(({ digest }) => digest) };
  const image = { architecture: process.arch.replace("x64", "amd64"), os: "linux", config, rootfs };
  const mediaType = "application/vnd.oci.image.manifest.v1+json";
  const blob = await pushBlob(Buffer.from(JSON.stringify(image)), "config.v1+json");
  const body = JSON.stringify({ schemaVersion: 2, mediaType, config: blob, layers: pushed });
  await send(`${base}/manifests/${tag}`, { method: "PUT", headers: { "content-type": mediaType }, body });
  return `${registry}/${name}`;
}
