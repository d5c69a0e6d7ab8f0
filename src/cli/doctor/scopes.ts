// Checks that the bot's Slack token has every scope that the code needs.
import { botScopes, incidentScopes, reinstallSteps } from "../../integrations/slack/scopes.ts";
import { type Check, fail, ok, warn } from "./finding.ts";

const topic = "scopes";

export const checkScopes: Check = async ({ slack }) => {
  if (slack?.auth.ok !== true) return [];
  const { scopes } = slack.auth;
  if (scopes === null)
    return [warn(topic, "Slack did not return the token's scopes.", "Compare the app's scopes with manifest.json.")];
  const missing = botScopes().filter((scope) => !scopes.includes(scope));
  if (missing.length === 0) return [ok(topic, `The token has all ${botScopes().length} scopes.`)];
  const required = missing.filter((scope) => incidentScopes[scope] === undefined);
  const optional = Object.entries(incidentScopes)
    .filter(([scope]) => missing.includes(scope))
    .map(([scope, feature]) => `${scope} (${feature})`);
  return [
    required.length === 0
      ? ok(topic, "The token has all required scopes.")
      : fail(topic, `The token is missing the scopes ${required.join(", ")}.`, reinstallSteps),
    ...(optional.length === 0
      ? []
      : [warn("incident scopes", `Incidents need more scopes: ${optional.join(", ")}.`, reinstallSteps)]),
  ];
};
