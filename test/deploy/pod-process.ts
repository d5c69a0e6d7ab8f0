// Turns a pod into a command for this machine: its variables and Secrets, its volumes as folders, its account as a kubeconfig.
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseDocument } from "yaml";
import { at, type Json, listAt, mapAt, textAt } from "../../src/core/json/json.ts";

export interface Machine {
  readonly root: string;
  /** An object of the pod's namespace. Throws if it is missing, as the pod would not start. */
  find(kind: "ConfigMap" | "Secret", name: string): Json;
  /** The file of the command line in that image. */
  programIn(image: string): string;
}

export interface PodProcess {
  readonly env: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  /** Each path in the container with its place on this machine. */
  readonly paths: readonly (readonly [inside: string, here: string])[];
}

const programInImage = "/app/dist/src/cli.js";

/** The same for all pods, since the bot takes another path for another configuration. */
export const claimFolder = (root: string, name: string): string => join(root, "claims", name);
export const accountFile = (root: string): string => join(root, "account.kubeconfig");

export function prepareProcess(machine: Machine, pod: Json): PodProcess {
  const [container] = listAt(pod, "spec", "containers");
  const program = machine.programIn(textAt(container, "image"));
  const paths: [string, string][] = [[programInImage, program]];
  const here = (text: string): string =>
    paths.reduce((changed, [from, to]) => changed.replace(new RegExp(`(?<![\\w/-])${from}(?![\\w.-])`, "g"), to), text);
  const mounts = listAt(container, "volumeMounts").map((mount) => {
    const volume = listAt(pod, "spec", "volumes").find((one) => at(one, "name") === at(mount, "name"));
    const [inside, claim] = [textAt(mount, "mountPath"), textAt(volume, "persistentVolumeClaim", "claimName")];
    const own = join(machine.root, "pods", textAt(pod, "metadata", "name"), inside);
    const place = claim !== "" ? claimFolder(machine.root, claim) : here(inside) !== inside ? here(inside) : own;
    // This machine's folders may lie below /tmp themselves.
    if (inside !== "/tmp") paths.push([inside, place]);
    return { volume, place, subPath: textAt(mount, "subPath") };
  });
  for (const { volume, place, subPath } of mounts) {
    mkdirSync(subPath === "" ? place : dirname(place), { recursive: true });
    for (const [name, content] of filesOf(machine, volume)) {
      const bytes = name === "countersign.yaml" ? onThisMachine(here(content.toString()), machine) : content;
      if (subPath === "" || subPath === name)
        writeFileSync(subPath === "" ? join(place, name) : place, bytes, { mode: 0o600 });
    }
  }
  const env = listAt(container, "env").map((one) => [textAt(one, "name"), here(variableValue(machine, one))]);
  const args = listAt(container, "args").map((one) => here(String(one)));
  return { env: Object.fromEntries(env), command: [process.execPath, program, ...args], paths };
}

function filesOf({ find }: Machine, volume: Json | undefined): readonly (readonly [string, Buffer])[] {
  const [map, secret] = [textAt(volume, "configMap", "name"), textAt(volume, "secret", "secretName")];
  if (map === "" && secret === "") return [];
  const only = listAt(volume, "secret", "items").map((one) => textAt(one, "key"));
  return Object.entries(mapAt(map === "" ? find("Secret", secret) : find("ConfigMap", map), "data"))
    .filter(([name]) => only.length === 0 || only.includes(name))
    .map(([name, text]) => [name, Buffer.from(String(text), map === "" ? "base64" : "utf8")]);
}

function variableValue({ find }: Machine, variable: Json): string {
  const { name, key } = mapAt(variable, "valueFrom", "secretKeyRef");
  if (name === undefined) return textAt(variable, "value");
  const value = textAt(find("Secret", String(name)), "data", String(key));
  assert.notEqual(value, "", `the Secret ${name} has no key ${key}`);
  return Buffer.from(value, "base64").toString();
}

/** A process has no ports of its own, and no token at the pod's fixed path. */
function onThisMachine(text: string, { root }: Machine): string {
  const config = parseDocument(text);
  for (const section of ["http", "operations"]) config.set(section, { port: 0 });
  config.deleteIn(["clusters", 0, "inCluster"]);
  config.setIn(["clusters", 0, "kubeconfig"], accountFile(root));
  return config.toString();
}
