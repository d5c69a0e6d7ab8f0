// Reads what `init` needs to know of a cluster: which one it is, the caller's name, and what is installed. Changes nothing.
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../../core/json/json.ts";
import type { Kind } from "../../../core/kube/kube.ts";
import { isRefusal, type Refusal } from "../../../core/refusal.ts";
import { canI } from "../access.ts";
import { Discovery } from "../discovery.ts";
import { readOwnName } from "../inspect.ts";
import { type Fingerprint, readFingerprint } from "./fingerprint.ts";
import { metadataOnly, type Reader, type Visit, visitCluster } from "./visit.ts";

export interface Caller {
  /** The user name that the cluster sees; "" if it does not say. */
  readonly user: string;
  readonly fingerprint: Fingerprint;
}

/** A list is null if the user may not read all of it. */
export interface Survey extends Caller {
  readonly version: string;
  /** Whether that user may act as anybody, as an admin may. */
  readonly isAdmin: boolean;
  readonly apiGroups: readonly string[];
  /** Argo CD and Argo Rollouts share one API group, so only its resources tell them apart. */
  readonly argoResources: readonly string[];
  readonly services: readonly Json[] | null;
  readonly nodeLabels: readonly JsonObject[] | null;
  /** Only their metadata. */
  readonly storageClasses: readonly Json[] | null;
  /** Only their metadata. */
  readonly namespaces: readonly Json[] | null;
  readonly clusterRoleBindings: readonly Json[] | null;
  /** The namespaces that have a Deployment called countersign. */
  readonly botNamespaces: readonly string[] | null;
}

/** Throws if the cluster does not answer or refuses the credentials. So does `surveyCluster`. */
export const askCaller = (visit: Visit): Promise<Caller> => visitCluster(visit, readCaller);

export const surveyCluster = (visit: Visit): Promise<Survey> => visitCluster(visit, readSurvey);

/** The kinds that the cluster serves. Throws like `surveyCluster`. */
export const surveyKinds = (visit: Visit): Promise<readonly Kind[] | Refusal> =>
  visitCluster(visit, ({ api }) => new Discovery(api, visit.clock).kinds());

async function readCaller(reader: Reader): Promise<Caller> {
  const [user, fingerprint] = await Promise.all([readOwnName(reader.api), readFingerprint(reader)]);
  return { user, fingerprint };
}

async function readSurvey(reader: Reader): Promise<Survey> {
  const { api, apis, get, list } = reader;
  const [caller, version, impersonates, argo, services, nodes, storageClasses, clusterRoleBindings, bots, namespaces] =
    await Promise.all([
      readCaller(reader),
      get("/version"),
      canI(api, null, { verb: "impersonate", group: "", resource: "groups", namespace: null }),
      get("/apis/argoproj.io/v1alpha1"),
      list("/api/v1/services"),
      list("/api/v1/nodes", metadataOnly),
      list("/apis/storage.k8s.io/v1/storageclasses", metadataOnly),
      list("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"),
      list("/apis/apps/v1/deployments", { ...metadataOnly, query: { fieldSelector: "metadata.name=countersign" } }),
      list("/api/v1/namespaces", metadataOnly),
    ]);
  return {
    ...caller,
    version: textAt(version, "gitVersion"),
    isAdmin: !isRefusal(impersonates) && impersonates.allowed,
    apiGroups: listAt(apis, "groups").map((group) => textAt(group, "name")),
    argoResources: listAt(argo, "resources").map((resource) => textAt(resource, "name")),
    services,
    nodeLabels: nodes?.map((node) => mapAt(node, "metadata", "labels")) ?? null,
    storageClasses,
    namespaces,
    clusterRoleBindings,
    botNamespaces: bots?.map((deployment) => textAt(deployment, "metadata", "namespace")) ?? null,
  };
}
