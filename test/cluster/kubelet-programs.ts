// Decides what becomes of a container from its spec, its image's program, and the ConfigMaps and Secrets that exist.
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../src/core/json/json.ts";
import { parseBytes } from "../../src/kubernetes/quantity.ts";

interface Program {
  readonly memory?: string;
  readonly listensOn?: number;
  /** It ends at once with this code. Otherwise it runs on. */
  readonly exits?: number;
  /** It ends with 1 if this variable is empty. */
  readonly needs?: string;
}

/** All that the registry has. Each image has the one command `run`. */
const programs: Readonly<Record<string, Program>> = {
  "registry.example/app:1.0": { memory: "100Mi", listensOn: 8080 },
  "registry.example/app:1.1": { memory: "100Mi", listensOn: 8080 },
  "registry.example/app:2.0": { memory: "100Mi", listensOn: 8080, needs: "DATABASE_URL" },
  "registry.example/app:3.0": { memory: "500Mi", listensOn: 8080 },
  "registry.example/script:1.0": { exits: 0 },
  "registry.example/report:1.0": { exits: 0, needs: "DATABASE_URL" },
};

export type Outcome =
  | { readonly kind: "waits"; readonly reason: string; readonly message: string }
  | { readonly kind: "ends"; readonly reason: string; readonly exitCode: number; readonly message?: string }
  | { readonly kind: "runs"; readonly failingProbe?: "Liveness" | "Readiness" };

/** Finds a ConfigMap or Secret of the pod's namespace. */
export type Lookup = (kind: "ConfigMap" | "Secret", name: string) => JsonObject | undefined;

export function outcomeOf(container: Json, namespace: string, lookup: Lookup): Outcome {
  const image = textAt(container, "image");
  const program = programs[image];
  if (!/^[a-z0-9./-]+:[\w.-]+$/.test(image))
    return waits("InvalidImageName", `couldn't parse image name "${image}": invalid reference format`);
  if (program === undefined) return waits("ErrImagePull", `failed to resolve reference "${image}": not found`);
  const variables = variablesOf(container, namespace, lookup);
  if (typeof variables === "string") return waits("CreateContainerConfigError", variables);
  const command = textAt(container, "command", 0) || "run";
  const message = `unable to start container process: exec: "${command}": executable file not found in $PATH`;
  if (command !== "run") return { kind: "ends", reason: "StartError", exitCode: 128, message };
  const limit = textAt(container, "resources", "limits", "memory");
  if (limit !== "" && parseBytes(limit) < parseBytes(program.memory ?? "1Mi"))
    return { kind: "ends", reason: "OOMKilled", exitCode: 137 };
  if (program.needs !== undefined && !variables[program.needs]) return { kind: "ends", reason: "Error", exitCode: 1 };
  if (program.exits !== undefined) return { kind: "ends", reason: "Completed", exitCode: program.exits };
  const failingProbe = (["Liveness", "Readiness"] as const).find((kind) => {
    const port = at(container, `${kind.toLowerCase()}Probe`, "tcpSocket", "port");
    return port !== undefined && port !== program.listensOn;
  });
  return { kind: "runs", ...(failingProbe && { failingProbe }) };
}

const waits = (reason: string, message: string): Outcome => ({ kind: "waits", reason, message });

/** The container's variables, or the kubelet's words for what is missing. */
function variablesOf(container: Json, namespace: string, lookup: Lookup): JsonObject | string {
  const variables: Record<string, Json> = {};
  for (const one of listAt(container, "env")) {
    const kind = at(one, "valueFrom", "secretKeyRef") === undefined ? "ConfigMap" : "Secret";
    const source = at(one, "valueFrom", kind === "Secret" ? "secretKeyRef" : "configMapKeyRef");
    const [name, key] = [textAt(source, "name"), textAt(source, "key")];
    const object = lookup(kind, name);
    if (source !== undefined && object === undefined) return `${kind.toLowerCase()} "${name}" not found`;
    const value = source === undefined ? textAt(one, "value") : mapAt(object, "data")[key];
    if (value === undefined) return `couldn't find key ${key} in ${kind} ${namespace}/${name}`;
    variables[textAt(one, "name")] = value;
  }
  return variables;
}
