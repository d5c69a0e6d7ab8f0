// Opens the direct message channel with a person, and caches its id.
import { BoundedMap } from "../../core/bounded-map.ts";
import { textAt } from "../../core/json/json.ts";
import type { Api } from "./clients.ts";

export function directChannels(api: Api): (userId: string) => Promise<string> {
  const cache = new BoundedMap<string, string>(10_000, "clear");
  return async (userId) => {
    const found = cache.get(userId);
    if (found !== undefined) return found;
    const opened = await api.call("conversations.open", { users: userId });
    const channelId = textAt(opened, "channel", "id");
    if (channelId !== "") cache.set(userId, channelId);
    return channelId;
  };
}
