// Prints deploy/reaper.yaml with one bot's names, and with only the rights that its roles need.

import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { packageFile } from "../../app/version.ts";
import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { botNamespaceName, reaperObjectName } from "../../core/kube/installation.ts";
import { type GrantResource, grantResources } from "../../core/records/access.ts";
import { grantedRoles } from "../../features/access/model/manifests.ts";
import { exactYaml } from "../../kubernetes/yaml-text.ts";
import { UsageError } from "../args.ts";

export function reaperManifest(config: Config, cluster: ClusterConfig, image: string): string {
  if (!/^[\w][\w.:/@-]*$/.test(image))
    throw new UsageError(`--reaper “${image}” is not an image. Example: --reaper registry.example/countersign:TAG`);
  const resources = reaperResources(config);
  if (resources.length === 0)
    throw new UsageError("access.roles has no role that is bound in Kubernetes, so no reaper is needed.");
  const { installation, access } = config;
  const flags = [
    ...(installation === undefined ? [] : [`--installation, ${installation}, `]),
    ...(resources.length === grantResources.length ? [] : [`--resources, "${resources}", `]),
  ];
  const names: Readonly<Record<string, string>> = {
    countersign: botNamespaceName(installation),
    "countersign-grants": access.namespace,
    "countersign-reaper": reaperObjectName(installation),
  };
  const text = readFileSync(packageFile("deploy/reaper.yaml"), "utf8")
    .replace(/(?<= )countersign(-grants|-reaper)?(?=[\s,])/g, (name) => JSON.stringify(names[name]))
    .replace(/(?<= image: ).*/, JSON.stringify(image))
    .replace("--every, ", `${flags.join("")}$&`);
  const objects = parseAllDocuments(text).flatMap((document) =>
    narrowObject(document.toJS() as JsonObject, resources, config),
  );
  const heading = `# The reaper of cluster ${cluster.name}, printed by countersign rbac --reaper; apply with kubectl apply -f -\n`;
  return heading + objects.map(exactYaml).join("---\n");
}

function reaperResources({ access }: Config): readonly GrantResource[] {
  const { clusterRoles, roles, wide, accounts } = grantedRoles(access);
  const isUsed = {
    rolebindings: clusterRoles.length + roles.length > 0,
    clusterrolebindings: wide.length > 0,
    serviceaccounts: accounts !== null,
  };
  return grantResources.filter((resource) => isUsed[resource]);
}

function narrowObject(
  object: JsonObject,
  resources: readonly GrantResource[],
  { access }: Config,
): readonly JsonObject[] {
  const isForTokens =
    object.kind === "Role" ||
    object.kind === "RoleBinding" ||
    (object.kind === "Namespace" && textAt(object, "metadata", "name") === access.namespace);
  if (isForTokens && !resources.includes("serviceaccounts")) return [];
  if (object.kind !== "ClusterRole") return [object];
  const bindings = resources.filter((resource) => resource !== "serviceaccounts");
  return [{ ...object, rules: listAt(object, "rules").map((rule) => ({ ...mapAt(rule), resources: bindings })) }];
}
