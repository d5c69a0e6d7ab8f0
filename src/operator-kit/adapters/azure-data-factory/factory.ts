// Azure Resource Manager client for one data factory: builds its paths and lists its pipeline and activity runs.
import { type JsonObject, textAt } from "../../../core/json/json.ts";
import { minuteMs } from "../../../core/time/duration.ts";
import type { JsonRequest } from "../../../integrations/https/json.ts";
import type { Call } from "../../operator.ts";
import { readAllPages } from "../common/pages.ts";
import type { Ask, Reply } from "../common/platform.ts";

export const title = "Azure Data Factory";
export const guid = /^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$/;

export interface Azure {
  readonly ask: Ask;
  readonly subscription: string;
  readonly studio: string;
  readonly now: () => number;
}

export interface Factory {
  /** `path` is relative to the factory's path. */
  ask(ask: JsonRequest): Promise<Reply>;
  /** Lists everything that changed since the call's first attempt. */
  list(what: string, path: string, filter: JsonObject): ReturnType<typeof readAllPages>;
  pageOf(runId: string): string;
}

/** Azure's clock and the operator's may differ. */
const skewMs = 5 * minuteMs;

export const runPath = (runId: string) => `/pipelineruns/${encodeURIComponent(runId)}`;

/** `place` is a spec or a handle, which both name the factory. */
export function createFactory(azure: Azure, place: JsonObject, { signal, startedAt }: Call): Factory {
  const [group, name] = ["resourceGroupName", "factoryName"].map((key) => encodeURIComponent(textAt(place, key)));
  const id = `/subscriptions/${azure.subscription}/resourceGroups/${group}/providers/Microsoft.DataFactory/factories/${name}`;
  const ask = (request: JsonRequest) =>
    azure.ask({
      ...request,
      signal,
      path: id + request.path,
      query: { "api-version": "2018-06-01", ...request.query },
    });
  return {
    ask,
    list(what, path, filter) {
      const body = {
        lastUpdatedAfter: new Date(startedAt - skewMs).toISOString(),
        lastUpdatedBefore: new Date(azure.now() + skewMs).toISOString(),
        ...filter,
      };
      const page = (token: string) =>
        ask({ method: "POST", isRead: true, path, body: token === "" ? body : { ...body, continuationToken: token } });
      return readAllPages({ what, list: "value", next: "continuationToken", page });
    },
    pageOf: (runId) => `${azure.studio}/monitoring${runPath(runId)}?factory=${id}`,
  };
}
