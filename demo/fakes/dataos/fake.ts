// A fake of the documented DataOS API for users and grants. Grants are applied, read and deleted by name.

import type { DataosSettings } from "../../../src/integrations/dataos/target.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../system/fake.ts";

export interface DataosState {
  readonly grants: Map<string, unknown>;
}

export const readSales = { id: "read-sales", values: { "depot-read": [{ path: "dataos://sales" }] } };

export function fakeDataos(): DataosState & FakeSystem<DataosSettings> {
  const grants = new Map<string, unknown>();
  const settings = { name: "dataos", claim: "dataos_id", useCases: [readSales] };
  return { grants, settings, answer: (call) => answer(call, grants) };
}

const users = new Map([
  ["anaexample", "Ana"],
  ["benexample", "Ben"],
]);

function answer(call: FakeSystemCall, grants: Map<string, unknown>): FakeSystemAnswer {
  const user = /^\/heimdall\/api\/v1\/users\/([^/]+)$/.exec(call.path)?.[1];
  if (user !== undefined) {
    const name = users.get(user);
    return name === undefined ? { status: 404, body: {} } : { status: 200, body: { id: user, name } };
  }
  if (call.method === "POST" && call.path === "/poros/api/v1/resources") return applied(call.body, grants);
  const grant = /^\/poros\/api\/v1\/resources\/grant\/([^/]+)$/.exec(call.path)?.[1] ?? "";
  if (!grants.has(grant)) return { status: 404, body: {} };
  if (call.method === "DELETE") return { status: grants.delete(grant) ? 200 : 404, body: {} };
  return { status: 200, body: grants.get(grant) };
}

/** dataos.info, “Manifest attributes”: the name, at most 48 characters, and the version that the type has. */
function applied(body: unknown, grants: Map<string, unknown>): FakeSystemAnswer {
  const resource = body as { name?: string; version?: string; type?: string; grant?: { subjects?: readonly string[] } };
  const name = resource.name ?? "";
  const isNamed = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(name) && name.length <= 48;
  if (!isNamed || resource.version !== "v1alpha" || resource.type !== "grant")
    return { status: 400, body: { error: "invalid resource" } };
  grants.set(name, { ...resource, status: "active" });
  return { status: 200, body: resource };
}
