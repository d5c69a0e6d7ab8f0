// A fake Poros and Heimdall, at the endpoints that docs/integrations/dataos.md lists. It stores resources and runs
// them.
import { at, isJsonObject, type JsonObject, textAt } from "../../../../src/core/json/json.ts";
import { hasWorkspace, isName, refText, types } from "../../../../src/integrations/dataos/ref.ts";
import type { ResourceSettings } from "../../../../src/integrations/dataos/system.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../../system/fake.ts";
import { fakeDataos } from "../fake.ts";
import {
  advanceResource,
  logsOf,
  nodesOf,
  type Run,
  runtimeStatus,
  type StoredResource,
  steps,
  wantedReplicas,
} from "./runs.ts";
import { seed } from "./seed.ts";

export interface ResourcesState {
  /** By `WORKSPACE/TYPE/NAME`. */
  readonly kept: Map<string, StoredResource>;
  /** How the next run goes. */
  readonly next: { ends: string; looks: number };
  /** `stuck`: it stores changes and nothing moves on. `lying`: it accepts changes and drops them. */
  readonly mood: { is: "well" | "stuck" | "lying" };
}

const route = /^\/poros\/api\/v1(?:\/workspaces\/([^/]+))?\/resources(?:\/([^/]+)(?:\/([^/]+)(?:\/(.+))?)?)?$/;
const no = (status: number, message: string): FakeSystemAnswer => ({ status, body: { error: { status, message } } });
const ok = (body: unknown = {}): FakeSystemAnswer => ({ status: 200, body });

export function fakeDataosResources(): ResourcesState & FakeSystem<ResourceSettings> {
  const state: ResourcesState = { kept: new Map(), next: { ends: "succeeded", looks: 4 }, mood: { is: "well" } };
  for (const [workspace, resource, status] of seed) {
    const kept = keep(state, workspace, resource);
    if (status !== undefined)
      kept.run = { ...newRun(state, null), status, looksLeft: status === "running" ? Infinity : 4 };
    kept.status = "active";
  }
  const heimdall = fakeDataos();
  return {
    ...state,
    settings: { runAsUsers: [], longestRunMs: 7_200_000 },
    answer: (call) => (call.path.startsWith("/heimdall/") ? heimdall.answer(call) : answer(call, state)),
  };
}

function keep({ kept }: ResourcesState, workspace: string, resource: JsonObject): StoredResource {
  const key = refText({ workspace, type: textAt(resource, "type"), name: textAt(resource, "name") });
  const made = {
    resource,
    uid: crypto.randomUUID(),
    generation: 1,
    status: "pending",
    run: null,
    replicas: wantedReplicas({ resource }),
  };
  kept.set(key, made);
  return made;
}

function newRun({ next }: ResourcesState, last: Run | null): Run {
  const started = new Date(Math.max(Date.now(), Date.parse(last?.started ?? "") + 1_000 || 0)).toISOString();
  return {
    status: "running",
    number: (last?.number ?? 0) + 1,
    started: started.replace(/\.\d+/, ""),
    looksLeft: next.looks,
    ends: next.ends,
  };
}

function shown(kept: StoredResource): JsonObject {
  const { resource, uid, generation, status } = kept;
  return {
    ...resource,
    uid,
    generation,
    status: { aggregateStatus: status, runtimeState: { status: runtimeStatus(kept) } },
  };
}

function answer({ method, path, body }: FakeSystemCall, state: ResourcesState): FakeSystemAnswer {
  const [matched, workspace = "", type, name, below = ""] = route.exec(path) ?? [];
  if (matched === undefined || !["", "public", "sandbox"].includes(workspace)) return no(404, "not found");
  if (method !== "GET" && state.mood.is === "lying") return ok();
  if (type === undefined) return method === "POST" ? create(state, workspace, body) : no(405, "method not allowed");
  const key = refText({ workspace, type, name: name ?? "" });
  if (name === undefined)
    return ok([...state.kept].flatMap(([one, kept]) => (one.startsWith(`${key}/`) ? [shown(kept)] : [])));
  const kept = state.kept.get(key);
  if (kept === undefined) return no(404, "resource not found");
  if (method === "GET") return read(kept, below, state);
  if (method === "DELETE" && below === "") return remove(state, key, name);
  if (method !== "PUT") return no(405, "method not allowed");
  if (below !== "") return steer(kept, below, state);
  if (!isJsonObject(body) || body.name !== name || body.type !== type) return no(400, "invalid resource");
  Object.assign(kept, { resource: body, generation: kept.generation + 1, status: "pending" });
  return ok(shown(kept));
}

function read(kept: StoredResource, below: string, { mood }: ResourcesState): FakeSystemAnswer {
  const runtime = { runtimeStatus: runtimeStatus(kept), started: kept.run?.started ?? "", nodeDetails: nodesOf(kept) };
  const body = new Map<string, unknown>([
    ["", shown(kept)],
    ["runtime", runtime],
    ["log", logsOf(kept)],
  ]).get(below);
  if (mood.is !== "stuck") advanceResource(kept);
  return body === undefined ? no(404, "not found") : ok(body);
}

function create(state: ResourcesState, workspace: string, body: unknown): FakeSystemAnswer {
  if (!isJsonObject(body)) return no(400, "invalid resource");
  const [type, name] = [textAt(body, "type"), textAt(body, "name")];
  if (!types.includes(type) || !isName(name) || hasWorkspace(type) !== (workspace !== ""))
    return no(400, "invalid resource");
  if (state.kept.has(refText({ workspace, type, name }))) return no(409, "the resource exists");
  const kept = keep(state, workspace, { owner: "countersign", ...body });
  if (type === "workflow" && at(body, "workflow", "schedule") === undefined) kept.run = newRun(state, null);
  return { status: 201, body: shown(kept) };
}

function remove({ kept }: ResourcesState, key: string, name: string): FakeSystemAnswer {
  const user =
    key.startsWith("depot/") && [...kept].find(([, one]) => JSON.stringify(one.resource).includes(`dataos://${name}:`));
  if (user) return no(400, `the resource is a dependency of ${user[0]}`);
  kept.delete(key);
  return ok();
}

function steer(kept: StoredResource, below: string, state: ResourcesState): FakeSystemAnswer {
  const action = below.replace(/^runtime\//, "");
  const status = kept.run?.status ?? "succeeded";
  const [from, to] = action === "re-run" ? [["succeeded", "failed", "stopped"], "running"] : (steps.get(action) ?? []);
  if (from === undefined || to === undefined || kept.resource.type !== "workflow") return no(404, "not found");
  if (!from.includes(status)) return no(409, `the workflow is ${status}`);
  kept.run = { ...(action === "re-run" || kept.run === null ? newRun(state, kept.run) : kept.run), status: to };
  return ok();
}
