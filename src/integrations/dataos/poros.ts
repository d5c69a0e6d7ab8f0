// API client for Poros, which stores the resources of DataOS.
// docs/integrations/dataos.md says which calls are documented and which are inferred.
import { at, isJsonObject, type Json, type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import type { SendOutcome } from "../../core/ports/effects.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { JsonApi, JsonRequest } from "../https/json.ts";
import { formatRefPhrase, type Ref, refFlags } from "./ref.ts";
import { displayValueAt, resourceStatus } from "./resource.ts";

export interface Runtime {
  /** running, succeeded, failed and the like; "" before the first run. */
  readonly status: string;
  readonly started: string;
  readonly finished: string;
  readonly nodes: readonly Readonly<Record<"name" | "job" | "pod" | "type" | "containers" | "phase", string>>[];
}

const notUnderstood = "its answer is not understood";

export const resourcesPath = ({ workspace }: Pick<Ref, "workspace">): string =>
  `/poros/api/v1${workspace && `/workspaces/${workspace}`}/resources`;

export const resourcePath = (ref: Ref): string => `${resourcesPath(ref)}/${ref.type}/${ref.name}`;

export async function listResources(api: JsonApi, ref: Omit<Ref, "name">): Promise<readonly JsonObject[] | Refusal> {
  const read = await api.read(`${resourcesPath(ref)}/${ref.type}`);
  if (isRefusal(read)) return read;
  if (read === null) {
    const what = ref.workspace === "" ? `resources of the type ${ref.type}` : `workspace “${ref.workspace}”`;
    return refuse(
      "no-such-target",
      `${api.system} shows no ${what}.`,
      "Check the name, and that the bot's API key may see it.",
    );
  }
  return Array.isArray(read) && read.every(isJsonObject) ? read : api.unreachable(notUnderstood);
}

/** Returns null if there is no such resource. An answer about another resource is refused as not understood. */
export async function findResource(api: JsonApi, ref: Ref, signal?: AbortSignal): Promise<JsonObject | null | Refusal> {
  const read = await api.read(resourcePath(ref), signal && { signal });
  if (read === null || isRefusal(read)) return read;
  if (!isJsonObject(read) || read.name !== ref.name || read.type !== ref.type) return api.unreachable(notUnderstood);
  return resourceStatus(read) === "deleted" ? null : read;
}

export async function readResource(api: JsonApi, ref: Ref): Promise<JsonObject | Refusal> {
  const hint = `To list them: \`/ops dataos get ${refFlags({ ...ref, name: "" })} -a\``;
  return (
    (await findResource(api, ref)) ?? refuse("no-such-target", `${api.system} has no ${formatRefPhrase(ref)}.`, hint)
  );
}

export async function readRuntime(api: JsonApi, ref: Ref): Promise<Runtime | Refusal> {
  const read = await api.read(`${resourcePath(ref)}/runtime`);
  if (isRefusal(read)) return read;
  if (read !== null && typeof at(read, "runtimeStatus") !== "string") return api.unreachable(notUnderstood);
  const nodes = listAt(read, "nodeDetails").map((node) => ({
    name: displayValueAt(node, "name"),
    job: displayValueAt(node, "appSpecName"),
    pod: displayValueAt(node, "podName"),
    type: displayValueAt(node, "type"),
    phase: displayValueAt(node, "phase").toLowerCase(),
    containers: listAt(node, "containers")
      .map((container) => displayValueAt(container))
      .join(","),
  }));
  const status = displayValueAt(read, "runtimeStatus").toLowerCase();
  return { status, started: displayValueAt(read, "started"), finished: displayValueAt(read, "finished"), nodes };
}

export type NodeLog = Readonly<Record<"node" | "container" | "text", string>>;

export async function readLogs(
  api: JsonApi,
  ref: Ref,
  query: Readonly<Record<string, string>>,
): Promise<readonly NodeLog[] | Refusal> {
  const read = await api.read(`${resourcePath(ref)}/log`, { query });
  if (isRefusal(read)) return read;
  if (read === null) return api.message("it has no log at the address that the bot knows");
  if (!Array.isArray(read) || !read.every((entry) => typeof at(entry, "logs") === "string"))
    return api.unreachable(notUnderstood);
  return read.map((value: Json) => ({
    node: displayValueAt(value, "nodeName"),
    container: displayValueAt(value, "containerName"),
    text: textAt(value, "logs"),
  }));
}

export async function send(api: JsonApi, request: JsonRequest): Promise<SendOutcome> {
  const answer = await api.send(request);
  if (answer.kind !== "answer") return answer;
  if (answer.status < 300) return { kind: "done", says: `${api.system} accepted it.` };
  return { kind: "refused", refusal: api.message(`it has nothing at ${request.method} ${request.path}`) };
}
