// Tells an outage of Slack from a refusal and from a rate limit, by how the last lookup ended.
import type { Api } from "./clients.ts";
import { toFailure } from "./failure.ts";

export interface OutageWatch {
  /** The same API, whose calls are observed. */
  readonly api: Api;
  isAway(): boolean;
}

export function watchOutage(api: Api): OutageWatch {
  let isSilent = false;

  const call: Api["call"] = async (method, args) => {
    try {
      const answer = await api.call(method, args);
      isSilent = false;
      return answer;
    } catch (error) {
      isSilent = toFailure(error).kind === "unknown";
      throw error;
    }
  };

  return { api: { call }, isAway: () => isSilent };
}
