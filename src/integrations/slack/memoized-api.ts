// Memoizes Slack API responses for the whole run of a short program, such as `doctor`.
import type { JsonObject } from "../../core/json/json.ts";
import type { Api } from "./clients.ts";

/** Use it only for methods that change nothing. A failure is not cached. */
export function memoizedApi(api: Api): Api {
  const cache = new Map<string, Promise<JsonObject>>();
  return {
    call: (method, args) => {
      const key = JSON.stringify([method, args]);
      const cached = cache.get(key);
      if (cached !== undefined) return cached;
      const response = api.call(method, args);
      cache.set(key, response);
      response.catch(() => cache.delete(key));
      return response;
    },
  };
}
