// Shared context of the fake Argo CD and Flux: an API server, in-memory repositories and server-side apply.

import { asClusterName } from "../../src/core/ids.ts";
import { at, type JsonObject, listAt, mapAt, numberAt, textAt } from "../../src/core/json/json.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { Api, defaultTiming } from "../../src/integrations/kubernetes/api.ts";
import { connect } from "../../src/integrations/kubernetes/connect.ts";
import { ClusterHttp } from "../../src/integrations/kubernetes/request.ts";
import { fieldDifferences } from "../../src/kubernetes/diff.ts";

export interface Commit {
  readonly revision: string;
  readonly deployment: JsonObject;
}

/** By path, oldest commit first. */
export type Repository = Readonly<Record<string, readonly Commit[]>>;

export const timestamp = (): string => `${new Date().toISOString().slice(0, 19)}Z`;

/** For namespaced kinds whose plural ends in a plain s. */
const objectPath = (one: JsonObject): string =>
  `/${one.apiVersion === "v1" ? "api" : "apis"}/${one.apiVersion}/namespaces/${textAt(one, "metadata", "namespace")}/${textAt(one, "kind").toLowerCase()}s/${textAt(one, "metadata", "name")}`;

export type GitOpsContext = Awaited<ReturnType<typeof openGitOpsContext>>;

export async function openGitOpsContext(kubeconfig: string, repository: Repository) {
  const connection = await connect({ kind: "kubeconfig", file: kubeconfig, context: null }, systemClock);
  const api = new Api(asClusterName("stand-in"), new ClusterHttp(connection, systemClock, "stand-in"), defaultTiming);
  const get = async (path: string): Promise<JsonObject> => {
    const body = await api.get(path);
    if (isRefusal(body)) throw new Error(body.message);
    return mapAt(body);
  };
  /** The server's complaint, or null. After a conflict the next round looks again. */
  const send = async (path: string, body: JsonObject, query: Record<string, string>): Promise<string | null> => {
    const contentType = query.force === undefined ? "application/merge-patch+json" : "application/apply-patch+yaml";
    const answer = await api.send({
      method: "PATCH",
      path,
      query: { ...query, fieldValidation: "Strict" },
      contentType,
      body: JSON.stringify(body),
      deadlineMs: 30_000,
    });
    if (isRefusal(answer) || answer.kind !== "answer") return "no answer";
    return answer.status < 300 || answer.status === 409 ? null : textAt(answer.body, "message");
  };
  const applied = new Map<string, JsonObject>();
  return {
    repository,
    get,
    async update(path: string, seen: JsonObject, patch: JsonObject): Promise<void> {
      const complaint = await send(
        path,
        {
          ...patch,
          metadata: { ...mapAt(patch, "metadata"), resourceVersion: textAt(seen, "metadata", "resourceVersion") },
        },
        {},
      );
      if (complaint !== null) throw new Error(complaint);
    },
    async apply(wanted: JsonObject, fieldManager: string) {
      const complaint = await send(objectPath(wanted), wanted, { fieldManager, force: "true" });
      if (complaint === null) applied.set(objectPath(wanted), wanted);
      return complaint;
    },
    /** Fields that the repository leaves out are no drift, unless it had them when it was last applied. */
    async compare(wanted: JsonObject) {
      const last = applied.get(objectPath(wanted)) ?? wanted;
      // After a restart, the first manifest that it sees counts as applied.
      applied.set(objectPath(wanted), last);
      const live = await get(objectPath(wanted));
      const counts = ["replicas", "updatedReplicas", "availableReplicas"].map((key) => at(live, "status", key));
      const isObserved = at(live, "status", "observedGeneration") === at(live, "metadata", "generation");
      return {
        isSame:
          fieldDifferences(wanted, live).every(({ before }) => before === undefined) &&
          fieldDifferences(last, wanted).every(({ after }) => after !== undefined),
        isHealthy:
          wanted.kind !== "Deployment" ||
          (isObserved && counts.every((count) => count === numberAt(live, -1, "spec", "replicas"))),
        isDegraded:
          isObserved &&
          listAt(live, "status", "conditions").some((one) => textAt(one, "reason") === "ProgressDeadlineExceeded"),
      };
    },
    close: () => connection.close(),
  };
}

export function marked(object: JsonObject, key: "labels" | "annotations", marks: JsonObject): JsonObject {
  return {
    ...object,
    metadata: { ...mapAt(object, "metadata"), [key]: { ...mapAt(object, "metadata", key), ...marks } },
  };
}
