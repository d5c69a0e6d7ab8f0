// Builds objects and writes for the admission webhook, and asks it about them with a store of one request.
import type { JsonObject } from "../../../src/core/json/json.ts";
import type { Admission } from "../../../src/dispatch/admission/write.ts";
import { isAdmitted } from "../../../src/dispatch/admission.ts";

export const id = "r-4k7m2qx";

export const refTo = (resource: string, name = "web") => ({
  cluster: "production",
  kind: { group: "", version: "v1", resource, namespaced: true },
  namespace: "shop",
  name,
  uid: "u-1",
});

export const stored = (spec: JsonObject, metadata: JsonObject = {}): JsonObject => ({
  metadata: { uid: "u-1", ...metadata },
  spec,
});

export function writeTo(
  { cluster, kind, namespace, name }: ReturnType<typeof refTo>,
  more: Partial<Admission>,
): Admission {
  const usual = { claim: id, operation: "UPDATE", subresource: "", before: null, after: null };
  return { cluster, group: kind.group, resource: kind.resource, namespace, name, ...usual, ...more };
}

interface Records {
  readonly state?: string;
  readonly changes?: readonly object[];
  readonly execution?: object;
  readonly temporary?: object;
  /** The one event in the audit log. Default: the approval of the plan. */
  readonly event?: { readonly code: string; readonly digest?: string };
}

export function admits(records: Records, write: Admission): Promise<boolean> {
  const { state = "executing", changes = [], execution = null, temporary = null } = records;
  const event = { outcome: "ok", ...(records.event ?? { code: "request.approved", digest: "d" }) };
  const store = {
    requests: { get: async () => ({ id, state, execution, plan: { digest: "d", changes, goals: [] } }) },
    audit: {
      list: async ({ code, codes = [] }: { code?: string; codes?: readonly string[] }) =>
        [code, ...codes].includes(event.code) ? [event] : [],
    },
    temporaryChanges: { get: async () => temporary },
  };
  return isAdmitted({ store, config: { clusters: [] } } as unknown as Parameters<typeof isAdmitted>[0], write);
}

/** The part of a transaction that appends audit records, here to a list. */
export const auditTx = (records) => ({
  audit: { append: async (event) => ({ ...event, seq: records.push(event), hash: "h", at: 0 }) },
  outbox: { put: async () => {} },
});
