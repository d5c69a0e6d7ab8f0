// Lists the rights that kubectl needs for a stream into a pod, and checks them against a role.
// Source: kubectl pkg/cmd/{exec,attach,portforward,cp,debug,run}, and polymorphichelpers/attachablepodforobject.go.

import type { Access, ClusterNames } from "../../../core/kube/access.ts";
import type { RightsRule } from "../../../core/kube/rights.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { ruleCovers } from "../../../kubernetes/who-can.ts";
import { findNamedGrant } from "./grant-overlap.ts";
import { findRemote, type StreamLine } from "./stream-line.ts";

export interface StreamRights {
  /** The role itself must have this, because the webhook looks only at a grant's rules. */
  readonly stream: Access;
  /** With these, kubectl finds or makes the pod. */
  readonly others: readonly Access[];
}

const subresources = {
  exec: "exec",
  cp: "exec",
  "port-forward": "portforward",
  attach: "attach",
  debug: "attach",
  run: "attach",
} as const;

export const writesPod = ({ verb }: StreamLine): boolean => verb === "debug" || verb === "run";

export async function listStreamRights(
  cluster: Cluster,
  line: StreamLine,
  namespace: string | null,
): Promise<StreamRights | Refusal> {
  const [name = "", kindWord = "pods"] = (findRemote(line)?.target ?? "").split("/").toReversed();
  const kind = await cluster.kindOf(kindWord);
  if (isRefusal(kind)) return kind;
  const { group, resource } = kind;
  const isNewPod = line.verb === "run" || resource === "nodes" || line.flags.includes("--copy-to");
  const pods = { group: "", resource: "pods", namespace };
  const pod = resource === "pods" && !isNewPod ? { ...pods, name } : pods;
  const others: Access[] = [{ verb: "get", group, resource, name, namespace: kind.namespaced ? namespace : null }];
  if (resource !== "pods" || writesPod(line)) others.push({ ...pods, verb: "list" });
  if (resource !== "pods" && line.verb === "port-forward") others.push({ ...pods, verb: "get" });
  if (writesPod(line))
    others.push(
      { ...pods, verb: "watch" },
      isNewPod ? { ...pods, verb: "create" } : { ...pod, verb: "patch", subresource: "ephemeralcontainers" },
    );
  if (line.flags.includes("--rm")) others.push({ ...pods, verb: "delete" });
  return { stream: { ...pod, verb: "create", subresource: subresources[line.verb] }, others };
}

interface Holder {
  readonly rules: readonly RightsRule[];
  /** Where the role is bound. null: in the whole cluster. */
  readonly namespace: string | null;
  /** null for a token, which has only the role. */
  readonly names: ClusterNames | null;
}

/** A right from another grant counts as missing, because that grant may end first. */
export async function findMissingRights(
  cluster: Cluster,
  { stream, others }: StreamRights,
  { rules, namespace, names }: Holder,
): Promise<readonly Access[] | Refusal> {
  const isInRole = (access: Access): boolean =>
    (namespace === null || namespace === access.namespace) && rules.some((rule) => ruleCovers(rule, access));
  if (!isInRole(stream)) return [stream];
  const missing: Access[] = [];
  for (const access of others.filter((other) => !isInRole(other))) {
    const own = names === null ? null : await cluster.mayDo(names, access);
    if (isRefusal(own)) return own;
    if (own?.allowed !== true || findNamedGrant(own.reason) !== null) missing.push(access);
  }
  return missing;
}
