// Checks the sign-in settings: the base URL, the provider's discovery document and both client secrets.
import { randomBytes } from "node:crypto";
import { openOidcProviders } from "../../app/oidc.ts";
import type { IdentityConfig } from "../../core/config/config.ts";
import { isRefusal } from "../../core/refusal.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { openLog } from "../log.ts";
import { type Check, type CheckContext, type Finding, fail, ok, warn } from "./finding.ts";

export const checkIdentity: Check = async ({ config, secrets }) => {
  const { identity } = config;
  if (identity === null) return [];
  return [address(identity), await provider(identity, secrets), slackClient(identity, secrets)];
};

/** Loading the configuration has checked that it is https, or loopback where that is allowed. */
function address({ baseUrl }: IdentityConfig): Finding {
  const what = "sign-in address";
  if (baseUrl.startsWith("https://")) return ok(what, `Sign-in pages are at ${baseUrl}.`);
  return warn(
    what,
    `Sign-in pages are at ${baseUrl}, which only this machine can open.`,
    "For more than a demo, set identity.baseUrl to an https address and remove allowHttpLoopback.",
  );
}

async function provider(identity: IdentityConfig, secrets: CheckContext["secrets"]): Promise<Finding> {
  const { clientSecretEnv, issuer } = identity.provider;
  const what = "identity provider";
  const secret = givenIn(secrets, clientSecretEnv);
  if (secret === null)
    return fail(
      what,
      `${clientSecretEnv} is not set.`,
      `Set it to the secret of client ${identity.provider.clientId} at ${issuer}.`,
    );
  const redirect = `${identity.baseUrl}/login/provider/callback`;
  const said = await discovered(identity, secret, redirect);
  if (said === null) return ok(what, `The discovery document of ${issuer} is valid. Redirect URI: ${redirect}`);
  return fail(
    what,
    said,
    `Open ${issuer.replace(/\/$/, "")}/.well-known/openid-configuration from this machine: its “issuer” must equal identity.provider.issuer exactly.`,
  );
}

/** null when a sign-in could begin; asks for the discovery document and nothing else. */
async function discovered(identity: IdentityConfig, secret: string, redirect: string): Promise<string | null> {
  const { company } = await openOidcProviders({
    config: identity,
    secrets: { providerClientSecret: secret, slackClientSecret: "is-not-asked" },
    slack: { teamId: "T00000000", apiUrl: null },
    clock: systemClock,
    log: openLog("silent"),
  });
  const word = (): string => randomBytes(32).toString("base64url");
  const begun = await company.begin({ state: word(), nonce: word(), codeVerifier: word() }, redirect, {});
  return isRefusal(begun) ? begun.message : null;
}

function slackClient({ slack, baseUrl }: IdentityConfig, secrets: CheckContext["secrets"]): Finding {
  const what = "Sign in with Slack";
  const page = "on your Slack app's page Basic Information";
  if (!/^\d+\.\d+$/.test(slack.clientId))
    return fail(
      what,
      `“${slack.clientId}” does not look like a Slack Client ID.`,
      `Copy Client ID ${page} to identity.slack.clientId.`,
    );
  if (givenIn(secrets, slack.clientSecretEnv) === null)
    return fail(what, `${slack.clientSecretEnv} is not set.`, `Set it to the Client Secret ${page}.`);
  return ok(
    what,
    `Client ${slack.clientId} is set. The first sign-in shows whether Slack accepts its secret and ${baseUrl}/login/slack/callback.`,
  );
}

function givenIn(secrets: CheckContext["secrets"], name: string): string | null {
  const value = secrets.named?.(name) ?? "";
  return value === "" ? null : value;
}
