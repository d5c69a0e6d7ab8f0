// Identifies a cluster by the uid of its kube-system namespace, which lives exactly as long as the cluster.
import { textAt } from "../../core/json/json.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import type { Api } from "./api.ts";

const path = "/api/v1/namespaces/kube-system";

export class Identity {
  readonly #api: Api;
  #known: string | null = null;

  constructor(api: Api) {
    this.#api = api;
  }

  /** Cached once known, because the connection's target never changes. A refusal is not cached. */
  async uid(): Promise<string | Refusal> {
    if (this.#known !== null) return this.#known;
    const api = this.#api;
    const answer = await api.send({ method: "GET", path, query: {}, deadlineMs: api.timing.callMs });
    if (isRefusal(answer)) return answer;
    if (answer.kind === "answer" && answer.status === 403) return forbidden(api.cluster);
    const body = api.bodyOf(answer, path);
    if (isRefusal(body)) return body;
    const uid = textAt(body, "metadata", "uid");
    if (uid === "") return nameless(api.cluster);
    this.#known = uid;
    return uid;
  }
}

function forbidden(cluster: string): Refusal {
  return refuse(
    "cluster-forbids",
    `The bot has no permission to get the namespace kube-system of cluster ${cluster}. It needs the namespace's uid to identify the cluster.`,
    "The cluster's admin must allow the bot's service account to get namespaces (resourceNames: [kube-system] is enough).",
  );
}

function nameless(cluster: string): Refusal {
  return refuse(
    "cluster-rejects",
    `The namespace kube-system of cluster ${cluster} has no uid, so the bot can't identify the cluster.`,
    "The bot's admin must check that the kubeconfig has the address of a Kubernetes API server.",
  );
}
