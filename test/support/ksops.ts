// Files for KSOPS, and the real kustomize with a stand-in for the plugin, for which ciphertext is its own plain text.
import { execFileSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { TestContext } from "node:test";
import { stringify } from "yaml";
import { treeOf } from "../integrations/rendering/jobs.ts";

export const encrypted = (text: string): string => `ENC[AES256_GCM,data:${text},iv:AA==,tag:AA==,type:str]`;
export const needsHash = { "kustomize.config.k8s.io/needs-hash": "true" };

export const encryptedSecret = (name: string, value: string, annotations: object = {}, more: object = {}): string =>
  stringify({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name, annotations },
    stringData: { url: encrypted(value) },
    ...more,
    sops: { version: "3.9.0" },
  });

export function ksopsGenerator(fields: object, path = "ksops"): string {
  const annotations = { "config.kubernetes.io/function": stringify({ exec: { path } }) };
  return stringify({ apiVersion: "viaduct.ai/v1", kind: "ksops", metadata: { name: "all", annotations }, ...fields });
}

const plugin = `#!/bin/sh
for file in $(grep -o '[a-z]*[.]enc[.]yaml' | sort -u); do echo ---; sed '/^sops:/,$d' "$file"; done
`;

/** Builds as Argo CD does. `kustomize` must be on the PATH. */
export function buildWithPlugin(t: TestContext, files: Readonly<Record<string, string>>, folder: string): string {
  const { directory } = treeOf(t, { ...files, "bin/ksops": plugin });
  chmodSync(join(directory, "bin/ksops"), 0o755);
  return execFileSync("kustomize", ["build", "--enable-alpha-plugins", "--enable-exec", folder], {
    cwd: directory,
    env: { PATH: `${join(directory, "bin")}${delimiter}${process.env.PATH}` },
    encoding: "utf8",
  });
}
