// Reads what `init` needs to know of a cluster: its version, the caller's name, and what is installed. Changes nothing.
import type { ClusterConfig } from "../../core/config/config.ts";
import { at, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { Clock } from "../../core/ports/clock.ts";
import { isRefusal } from "../../core/refusal.ts";
import { canI } from "./access.ts";
import { Api, defaultTiming } from "./api.ts";
import { connect } from "./connect.ts";
import { ownName } from "./inspect.ts";
import { type ApiRequest, ClusterHttp } from "./request.ts";

export interface Survey {
  readonly version: string;
  /** The user name that the cluster sees; "" if it does not say. */
  readonly user: string;
  /** Whether that user may act as anybody, as an admin may. */
  readonly isAdmin: boolean;
  readonly apiGroups: readonly string[];
  /** Argo CD and Argo Rollouts share one API group, so only its resources tell them apart. */
  readonly argoResources: readonly string[];
  /** Null if the user may not list them in all namespaces. */
  readonly services: readonly Json[] | null;
}

/** Throws if the cluster does not answer or refuses the credentials. */
export async function surveyCluster(
  name: string,
  access: ClusterConfig["access"],
  by: { readonly clock: Clock; readonly version: string },
): Promise<Survey> {
  const connection = await connect(access, by.clock);
  const http = new ClusterHttp(connection, by.clock, by.version);
  const api = new Api(name, http, defaultTiming);
  const send = async (path: string, more: Partial<ApiRequest> = {}) =>
    api.bodyOf(await http.send({ method: "GET", path, deadlineMs: defaultTiming.callMs, ...more }), path);
  const optional = async (path: string, more?: Partial<ApiRequest>): Promise<Json> => {
    const body = await send(path, more);
    return isRefusal(body) ? null : body;
  };
  try {
    // Unlike /version, this needs valid credentials.
    const apis = await send("/apis");
    if (isRefusal(apis)) throw new Error(apis.message);
    const [version, user, impersonates, argo, services] = await Promise.all([
      optional("/version"),
      ownName(api),
      canI(api, null, { verb: "impersonate", group: "", resource: "groups", namespace: null }),
      optional("/apis/argoproj.io/v1alpha1"),
      allServices(optional),
    ]);
    return {
      version: textAt(version, "gitVersion"),
      user,
      isAdmin: !isRefusal(impersonates) && impersonates.allowed,
      apiGroups: listAt(apis, "groups").map((group) => textAt(group, "name")),
      argoResources: listAt(argo, "resources").map((resource) => textAt(resource, "name")),
      services,
    };
  } finally {
    await connection.close();
  }
}

async function allServices(
  get: (path: string, more: Partial<ApiRequest>) => Promise<Json>,
): Promise<readonly Json[] | null> {
  const services: Json[] = [];
  let next = "";
  do {
    const page = await get("/api/v1/services", { query: { limit: "500", ...(next !== "" && { continue: next }) } });
    if (at(page, "items") === undefined) return null;
    services.push(...listAt(page, "items"));
    next = textAt(page, "metadata", "continue");
  } while (next !== "");
  return services;
}
