// The provider settings for "Sign in with Slack": fixed endpoints, and no PKCE.
import { type GivenSettings, type ProviderSettings, validateSettings } from "./settings.ts";

const slack = "https://slack.com";

export interface SlackSignIn {
  readonly clientId: string;
  readonly clientSecret: string;
  /** Only preselects the workspace. The caller must check the workspace in the answer. */
  readonly teamId?: string;
  /** The URL of the demo's Slack in the Slack SDK's form, such as `http://127.0.0.1:3210/api/`. Null for Slack itself. */
  readonly apiUrl: string | null;
}

/**
 * Sources: docs.slack.dev/authentication/sign-in-with-slack, docs.slack.dev/reference/methods/openid.connect.token and Slack's
 * own discovery document at https://slack.com/.well-known/openid-configuration: RS256, `client_secret_post`, code flow.
 *
 * PKCE is off, because Slack's exchange for a confidential client takes the secret and answers a `code_verifier` with
 * `internal_error` (github.com/paradigmxyz/centaur/pull/1101). The response's `iss` (RFC 9207) is not required, because Slack
 * does not offer it. State, nonce and the client secret remain, so a code injected into another browser fails the nonce check.
 */
export function slackSettings(signIn: SlackSignIn, rest: Partial<GivenSettings> = {}): ProviderSettings {
  const { clientId, clientSecret, teamId, apiUrl } = signIn;
  const origin = apiUrl === null ? slack : new URL(apiUrl).origin;
  return validateSettings({
    title: "Slack",
    ...rest,
    issuer: origin,
    clientId,
    clientSecret,
    scopes: ["openid", "profile"],
    algorithm: "RS256",
    endpoints: {
      authorization: `${origin}/openid/connect/authorize`,
      token: `${origin}/api/openid.connect.token`,
      keys: `${origin}/openid/connect/keys`,
      userinfo: null,
      namesIssuer: false,
      clientAuthentication: ["client_secret_post"],
    },
    usesPkce: false,
    allowsLoopbackHttp: apiUrl !== null,
    extraParameters: teamId === undefined ? {} : { team: teamId },
    isSlack: true,
  });
}
