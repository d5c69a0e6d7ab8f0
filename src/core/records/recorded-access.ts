// Describes the grant of a recorded role, which lets the bot open shells for its holder and writes nothing to a cluster.

import { textAt } from "../json/json.ts";
import type { Access } from "../kube/access.ts";
import type { ObjectRef } from "../kube/kube.ts";
import type { RightsRule } from "../kube/rights.ts";
import type { RoleConfig } from "./access.ts";
import type { Change, EffectChange } from "./plan.ts";

const recordedEffect = "recorded-access";

export const isRecordedRole = ({ credentials }: RoleConfig): boolean => credentials.includes("recorded");

/** No verb has a colon in its name, so no approval of a verb gives such a group. */
export const recordedRolePrefix = "recorded:";

/** The `role` of the caller as whom the bot opens a shell. */
export const callerRoleOf = (role: string): string => `${recordedRolePrefix}${role}`;

/** The rules of a recorded role that names no pods. A WebSocket begins as a GET, and newer servers also ask for `create`. */
export const shellRules: readonly RightsRule[] = [
  { apiGroups: [""], resources: ["pods/exec"], verbs: ["create", "get"], resourceNames: [], nonResourceURLs: [] },
];

export function shellAccess(namespace: string, pod: string): Access {
  return { verb: "create", group: "", resource: "pods", subresource: "exec", namespace, name: pod };
}

export interface RecordedAccess {
  /** The RoleBinding that another role's grant would make. It is never made: rules and freezes decide on it. */
  readonly decidedAs: ObjectRef;
  readonly labels: Readonly<Record<string, string>>;
  readonly role: string;
  /** The holder's user name in the cluster. */
  readonly user: string;
  readonly isExtension: boolean;
}

export function recordedAccessChange({ decidedAs, labels, role, user, isExtension }: RecordedAccess): EffectChange {
  return {
    kind: "effect",
    system: "kubernetes",
    effect: recordedEffect,
    on: `${decidedAs.cluster}:${decidedAs.namespace}/`,
    input: { role, user },
    before: isExtension,
    objects: [{ object: decidedAs, labels }],
  };
}

/** An outside system may have an effect of the same name, but never one with `objects`. */
export function findRecordedAccess(changes: readonly Change[]): RecordedAccess | null {
  const [change] = changes;
  if (change?.kind !== "effect" || change.effect !== recordedEffect) return null;

  const [place] = change.objects ?? [];
  if (place === undefined) return null;

  return {
    decidedAs: place.object,
    labels: place.labels,
    role: textAt(change.input, "role"),
    user: textAt(change.input, "user"),
    isExtension: change.before === true,
  };
}
