// Opens one connection for `init`'s reads. A forbidden read returns null instead of an error.
import type { ClusterConfig } from "../../../core/config/config.ts";
import { at, type Json, listAt } from "../../../core/json/json.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { Api, defaultTiming } from "../api.ts";
import { connect, connectAsKubectl } from "../connect.ts";
import type { ShellLogin } from "../credentials/sign-in.ts";
import { listPages } from "../pages.ts";
import { type ApiRequest, ClusterHttp } from "../request.ts";

export interface Visit {
  /** The cluster's name in messages. */
  readonly name: string;
  readonly access: ClusterConfig["access"];
  /** If it is null, the connection signs in as the bot does. */
  readonly login: ShellLogin | null;
  readonly clock: Clock;
  /** The version of this program. */
  readonly version: string;
}

export interface Reader {
  readonly api: Api;
  /** The answer to `/apis`. */
  readonly apis: Json;
  /** The uid of the FlowSchema by which the server queued that call; "" if it does not say. */
  readonly flowSchema: string;
  get(path: string): Promise<Json>;
  list(path: string, more?: Pick<ApiRequest, "query" | "accept">): Promise<readonly Json[] | null>;
}

export const metadataOnly = {
  accept: "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json",
};

/** Throws if the cluster does not answer or refuses the credentials. */
export async function visitCluster<T>(
  { name, access, login, clock, version }: Visit,
  read: (reader: Reader) => Promise<T>,
): Promise<T> {
  const connection = await (login === null ? connect(access, clock) : connectAsKubectl(access, clock, login));
  const http = new ClusterHttp(connection, clock, version);
  const api = new Api(name, http, defaultTiming);
  const send = (path: string, more: Partial<ApiRequest> = {}) =>
    http.send({ method: "GET", path, deadlineMs: defaultTiming.callMs, ...more });
  const get = async (path: string, more?: Partial<ApiRequest>): Promise<Json> => {
    const body = api.bodyOf(await send(path, more), path);
    return isRefusal(body) ? null : body;
  };
  try {
    // A person may take longer to sign in than a call may last.
    if (login !== null) await connection.authorize();
    // Unlike /version, this needs valid credentials.
    const answer = await send("/apis");
    const apis = api.bodyOf(answer, "/apis");
    if (isRefusal(apis)) throw new Error(apis.message);
    const header = answer.kind === "answer" ? answer.header("x-kubernetes-pf-flowschema-uid") : "";
    // With two values, a gateway that is an API server itself has added its own.
    const flowSchema = /^[\w-]+$/.test(header) ? header : "";
    return await read({ api, apis, flowSchema, get, list: (path, more) => allPages(get, path, more) });
  } finally {
    await connection.close();
  }
}

async function allPages(
  get: (path: string, more: Partial<ApiRequest>) => Promise<Json>,
  path: string,
  more: Partial<ApiRequest> = {},
): Promise<readonly Json[] | null> {
  const items: Json[] = [];
  const pages = listPages((from) => get(path, { ...more, query: { ...more.query, limit: "500", ...from } }));
  for await (const page of pages) {
    if (at(page, "items") === undefined) return null;
    items.push(...listAt(page, "items"));
  }
  return items;
}
