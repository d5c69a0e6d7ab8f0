// Asks a cluster about many rights of the bot, and words the answer briefly.

import type { Access } from "../../core/kube/access.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import type { Rule } from "../../kubernetes/rbac-objects.ts";
import { shellWord } from "../output.ts";

export interface Reviews {
  allowed(accesses: readonly Access[]): Promise<readonly Access[]>;
  /** Includes the accesses for which the cluster gives no answer. */
  denied(accesses: readonly Access[]): Promise<readonly Access[]>;
}

/** API servers reject a client that sends hundreds of requests at once. */
const atOnce = 8;

/** Asks about each right once. */
export function createReviews(cluster: InspectedCluster): Reviews {
  const known = new Map<string, Promise<boolean | null>>();
  const lanes: Promise<unknown>[] = [];
  const may = (access: Access): Promise<boolean | null> => {
    const key = `${formatAccess(access)} in ${access.namespace}`;
    const kept = known.get(key);
    if (kept !== undefined) return kept;
    const lane = known.size % atOnce;
    const asked = (lanes[lane] ?? Promise.resolve()).then(() => cluster.may(access));
    lanes[lane] = asked;
    known.set(key, asked);
    return asked;
  };
  const those = async (accesses: readonly Access[], isAllowed: boolean) => {
    const answers = await Promise.all(accesses.map(may));
    return accesses.filter((_, at) => (answers[at] === true) === isAllowed);
  };
  return { allowed: (accesses) => those(accesses, true), denied: (accesses) => those(accesses, false) };
}

export function expandRules(rules: readonly Rule[], namespace: string | null): readonly Access[] {
  return rules.flatMap(({ apiGroups, resources, verbs, resourceNames = [""] }) =>
    apiGroups.flatMap((group) =>
      resources.flatMap((path) => {
        const [resource = "", subresource] = path.split("/");
        const what = { group, resource, namespace, ...(subresource === undefined ? {} : { subresource }) };
        return resourceNames.flatMap((name) =>
          verbs.map((verb) => ({ ...what, verb, ...(name === "" ? {} : { name }) })),
        );
      }),
    ),
  );
}

export function formatAccess({ verb, group, resource, subresource, name }: Access): string {
  const parts = [group === "" ? resource : `${resource}.${group}`, subresource, name];
  return `${verb} ${parts.filter((part) => part !== undefined).join("/")}`;
}

/** `a, b, c and 9 more` */
export function briefly(names: readonly string[]): string {
  return names.length <= 4 ? names.join(", ") : `${names.slice(0, 3).join(", ")} and ${names.length - 3} more`;
}

/** Without the bot's name, the printed binding would move its rights to the chart's service account. */
export function applyRbac({ name, user = "" }: Pick<InspectedCluster, "name" | "user">): string {
  const account = /^system:serviceaccount:([^:]+):([^:]+)$/.exec(user)?.slice(1).join("/");
  const bot = account === undefined ? ` --bot-user ${shellWord(user)}` : ` --bot ${account}`;
  const command = `countersign rbac --cluster ${name}${user === "" || account === "countersign/countersign" ? "" : bot}`;
  return `Print the rights that this configuration needs, read them, and apply them: ${command}`;
}
