// Defines the `agents` section: programs that read and propose over MCP with a person's token.
import * as s from "../../core/config/settings.ts";
import { groups } from "../kinds.ts";
import { oauth } from "./agent-oauth.ts";

const client = s.object("An OAuth client of the provider.", ["id", "title"], {
  id: s.text("Its client id, as access tokens name it."),
  title: s.text("What cards call it.", { maxLength: 40, examples: ["Claude Code"] }),
});

const amount = { minimum: 1, maximum: 10_000 };

const limits = s.optional("How much agents may ask.", {
  callsPerMinute: s.whole("Calls of all agents of one person, at each replica.", { ...amount, default: 120 }),
  callsPerMinuteOfAgent: s.whole("Calls of one agent of one person, at each replica.", { ...amount, default: 60 }),
  openProposals: s.whole("Proposals of one person's agents that wait for votes.", {
    minimum: 1,
    maximum: 100,
    default: 5,
  }),
  proposalsPerHour: s.whole("New cards from one person's agents.", { minimum: 1, maximum: 200, default: 20 }),
});

export const agents = s.object(
  "Lets agents read and propose over MCP, at `/mcp` of `identity.baseUrl`. It needs `identity`. Default: no agents.",
  ["approvers"],
  {
    approvers: groups("Groups. One of their members approves what the rules would let the person do alone."),
    clients: s.list("Names of clients, for cards.", client, { default: [] }),
    limits,
    oauth,
  },
);
