// Adds Slack's agent view to the app's manifest. It needs a paid plan, so manifest.json does not have it.
import { type Json, type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { starters } from "../../core/messages/starters.ts";

export const agentView = {
  agent_description:
    "Ask how your platform is doing, or ask for a change. What is dangerous waits for approvals. No language model reads your messages.",
  suggested_prompts: starters,
} as const;

/** Slack asks for it with the agent view. No call of the bot needs it. */
export const agentScope = "assistant:write";

export function withAgentView(manifest: Json): JsonObject {
  const oauth = mapAt(manifest, "oauth_config");
  const bot = [...listAt(oauth, "scopes", "bot").map((scope) => textAt(scope)), agentScope].sort();
  return {
    ...mapAt(manifest),
    features: { ...mapAt(manifest, "features"), agent_view: agentView },
    oauth_config: { ...oauth, scopes: { ...mapAt(oauth, "scopes"), bot } },
  };
}
