// Identifies a cluster by the uid of its kube-system namespace, which lives exactly as long as the cluster.
import { textAt } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse, refuseForbidden } from "../../core/refusal.ts";
import type { Api } from "./api.ts";
import type { ApiRequest } from "./request.ts";

const path = "/api/v1/namespaces/kube-system";

export interface AnsweredCluster {
  /** The configured name. */
  readonly cluster: string;
  readonly uid: string;
  readonly address: string;
}

/** Returns a refusal unless the cluster that answered is the one accepted under that name. */
export type CheckIdentity = (answered: AnsweredCluster) => Promise<Refusal | null>;

type Limits = Partial<Pick<ApiRequest, "deadlineMs" | "signal">>;

/** The uid stays the same with new credentials, a new CA or a new address. It differs for two clusters behind one gateway. */
export async function readClusterUid(api: Api, limits: Limits = {}): Promise<string | Refusal> {
  const answer = await api.send({ method: "GET", path, query: {}, deadlineMs: api.timing.callMs, ...limits });
  if (isRefusal(answer)) return answer;
  if (answer.kind === "answer" && answer.status === 403) return refuseUnreadUid(api.cluster);
  const body = api.bodyOf(answer, path);
  if (isRefusal(body)) return body;
  const uid = textAt(body, "metadata", "uid");
  // The uid is validated because people are shown it, and the server is not trusted yet.
  return /^[\w-]{1,64}$/.test(uid) ? uid : refuseNoUid(api.cluster);
}

export class Identity {
  readonly #api: Api;
  readonly #check: (uid: string) => Promise<Refusal | null>;
  #accepted: string | null = null;

  constructor(api: Api, check: (uid: string) => Promise<Refusal | null>) {
    this.#api = api;
    this.#check = check;
  }

  /** The last answer, if it was accepted. A refusal is not cached. */
  async uid(): Promise<string | Refusal> {
    return this.#accepted ?? (await this.refresh());
  }

  /** Asks the cluster now. */
  async refresh(limits?: Limits): Promise<string | Refusal> {
    const uid = await readClusterUid(this.#api, limits);
    if (isRefusal(uid)) return uid;
    if (uid !== this.#accepted) this.#accepted = null;
    const refusal = await this.#check(uid);
    this.#accepted = refusal === null ? uid : null;
    return refusal ?? uid;
  }
}

function refuseUnreadUid(cluster: string): Refusal {
  return refuseForbidden(
    `The bot has no permission to get the namespace kube-system of cluster ${cluster}. It needs the namespace's uid to identify the cluster.`,
    "The cluster's admin must allow the bot's service account to get namespaces (resourceNames: [kube-system] is enough).",
  );
}

function refuseNoUid(cluster: string): Refusal {
  return refuse(
    "cluster-rejects",
    `The namespace kube-system of cluster ${cluster} has no uid, so the bot can't identify the cluster.`,
    "The bot's admin must check that the kubeconfig has the address of a Kubernetes API server.",
  );
}
