// Memoizes Slack API responses for the whole run of a short program, such as `doctor`.
import type { JsonObject } from "../../core/json/json.ts";
import type { Api } from "./clients.ts";

/** Only for methods that change nothing. A failure is not cached. */
export function memoizedApi(api: Api): Api {
  const kept = new Map<string, Promise<JsonObject>>();
  return {
    call: (method, args) => {
      const key = JSON.stringify([method, args]);
      const known = kept.get(key);
      if (known !== undefined) return known;
      const asked = api.call(method, args);
      kept.set(key, asked);
      asked.catch(() => kept.delete(key));
      return asked;
    },
  };
}
