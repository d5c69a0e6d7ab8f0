// Derives the RBAC rights that a Kubernetes API call needs, as the API server's authorizer does.

import type { Access } from "./access.ts";
import type { Call } from "./kube.ts";

const verbs = { POST: "create", PUT: "update", PATCH: "patch", DELETE: "delete" } as const;

/**
 * Derives the accesses from method and path, as apiserver's RequestInfoFactory does
 * (pkg/endpoints/request/requestinfo.go). Applying or updating a missing object creates it, so it needs both rights
 * (pkg/endpoints/handlers/patch.go, withAuthorization).
 */
export function requiredAccesses(call: Pick<Call, "method" | "path" | "guard">): readonly Access[] {
  const access = { verb: verbs[call.method], ...parseApiPath(call.path) };
  const creates = call.guard === "create" && call.method !== "POST";
  return creates ? [access, { ...access, verb: "create" }] : [access];
}

/** Returns the right that a GET needs: `get` for a path with a name, otherwise `list`. */
export function accessOfRead(path: string): Access {
  const place = parseApiPath(path);
  return { verb: place.name === undefined ? "list" : "get", ...place };
}

function parseApiPath(path: string): Omit<Access, "verb"> {
  const parts = path
    .split("/")
    .filter((part) => part !== "")
    .map(decodeURIComponent);
  const isCore = parts[0] === "api";
  const group = isCore ? "" : (parts[1] ?? "");
  const rest = parts.slice(isCore ? 2 : 3);
  const isInNamespace = rest[0] === "namespaces" && rest.length > 2 && !/^(status|finalize)$/.test(rest[2] ?? "");
  const [resource = "", name, ...more] = isInNamespace ? rest.slice(2) : rest;
  // A Namespace object is authorized within its own namespace.
  const namespace = isInNamespace || (resource === "namespaces" && group === "") ? (rest[1] ?? null) : null;
  const subresource = more.join("/");
  return {
    group,
    resource,
    namespace,
    ...(name === undefined ? {} : { name }),
    ...(subresource === "" ? {} : { subresource }),
  };
}

/** Formats a right like `patch deployments.apps/scale`. */
export function formatAccess({ verb, group, resource, subresource }: Omit<Access, "namespace">): string {
  const kind = group === "" ? resource : `${resource}.${group}`;
  return `${verb} ${kind}${subresource === undefined ? "" : `/${subresource}`}`;
}
