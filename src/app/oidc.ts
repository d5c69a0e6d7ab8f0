// Opens the two production identity providers: the company's OpenID Connect, and Sign in with Slack.
import { openProvider } from "../integrations/oidc/provider.ts";
import { validateSettings } from "../integrations/oidc/settings.ts";
import { slackSettings } from "../integrations/oidc/slack.ts";
import type { OpenProviders } from "./base.ts";

/** Calls nothing yet. Throws for settings that can never work. */
export const openOidcProviders: OpenProviders = async ({ config, secrets, slack, clock }) => {
  const { title, issuer, clientId, scopes, groupsClaim, claims, signingAlgorithm, asksUserinfo } = config.provider;
  return {
    company: openProvider(
      validateSettings({
        title,
        issuer,
        clientId,
        scopes,
        groupsClaim,
        claims,
        asksUserinfo,
        algorithm: signingAlgorithm,
        clientSecret: secrets.providerClientSecret,
        allowsLoopbackHttp: config.allowHttpLoopback,
      }),
      clock,
    ),
    slack: openProvider(
      slackSettings({
        clientId: config.slack.clientId,
        clientSecret: secrets.slackClientSecret,
        teamId: slack.teamId,
        apiUrl: slack.apiUrl,
      }),
      clock,
    ),
  };
};
