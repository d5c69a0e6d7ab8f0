// A public OAuth client for a program on a person's machine (RFC 8252): gets, refreshes and revokes tokens.
import * as sdk from "openid-client";
import { addressProblem } from "./address.ts";
import { CallError, providerFetch } from "./call.ts";
import { withProviderErrors } from "./native-errors.ts";
import { validateSettings } from "./settings.ts";

export interface NativeClientSettings {
  readonly issuer: string;
  readonly clientId: string;
  /** RFC 8707; null for a provider that refuses the parameter. */
  readonly resource: string | null;
  readonly allowsLoopbackHttp: boolean;
}

export interface Tokens {
  readonly accessToken: string;
  readonly refreshToken: string | null;
  /** null if the provider does not report it. */
  readonly livesMs: number | null;
  /** null means the requested scopes (RFC 6749, section 5.1). */
  readonly scopes: readonly string[] | null;
}

type TokenRequest = Readonly<Record<string, string>>;

/** Every call rejects with `ProviderFailure`. */
export interface NativeClient {
  /** `scopes_supported`, or null if the provider does not list them. */
  readonly scopes: readonly string[] | null;
  readonly hasDeviceFlow: boolean;
  /** Authorization code with PKCE. The person opens `address`, and `finish` takes the URL that the browser is redirected to. */
  byBrowser(
    tokenRequest: TokenRequest,
  ): Promise<{ address: URL; state: string; finish(callbackUrl: URL): Promise<Tokens> }>;
  /** The device flow (RFC 8628). `finish` polls until the person has answered or the code has expired. */
  byDevice(tokenRequest: TokenRequest): Promise<{ address: URL; code: string; finish(): Promise<Tokens> }>;
  refresh(refreshToken: string, tokenRequest: TokenRequest): Promise<Tokens>;
  /** Revokes a token (RFC 7009). Returns false if the provider has no revocation endpoint. */
  revoke(token: string, kind: "refresh_token" | "access_token"): Promise<boolean>;
}

/** People's networks are slower than a server's. */
const callMs = 15_000;

export async function openNativeClient(settings: NativeClientSettings): Promise<NativeClient> {
  const { issuer, allowsLoopbackHttp } = settings;
  const withErrors = <T>(work: () => Promise<T>): Promise<T> => withProviderErrors(issuer, work);
  const configuration = await withErrors(() => discover(settings));
  const server = configuration.serverMetadata();
  const target = settings.resource === null ? {} : { resource: settings.resource };
  const checkedUrl = (address: string): URL => {
    const problem = addressProblem(address, allowsLoopbackHttp);
    if (problem !== null) throw new CallError(`named a page that is not safe to open: ${problem}`);
    return new URL(address);
  };
  return {
    scopes: Array.isArray(server.scopes_supported) ? server.scopes_supported : null,
    hasDeviceFlow: server.device_authorization_endpoint !== undefined,
    byBrowser: (params) =>
      withErrors(async () => {
        const [state, pkceCodeVerifier] = [sdk.randomState(), sdk.randomPKCECodeVerifier()];
        const code_challenge = await sdk.calculatePKCECodeChallenge(pkceCodeVerifier);
        const all = { ...params, ...target, state, code_challenge, code_challenge_method: "S256" };
        const checks = { pkceCodeVerifier, expectedState: state };
        const finish = (callbackUrl: URL) =>
          withErrors(() => sdk.authorizationCodeGrant(configuration, callbackUrl, checks, target).then(toTokens));
        return { address: checkedUrl(sdk.buildAuthorizationUrl(configuration, all).href), state, finish };
      }),
    byDevice: (params) =>
      withErrors(async () => {
        const authorization = await sdk.initiateDeviceAuthorization(configuration, { ...params, ...target });
        const finish = () =>
          withErrors(() => sdk.pollDeviceAuthorizationGrant(configuration, authorization, target).then(toTokens));
        return {
          address: checkedUrl(authorization.verification_uri_complete ?? authorization.verification_uri),
          code: authorization.user_code,
          finish,
        };
      }),
    refresh: (token, params) =>
      withErrors(() => sdk.refreshTokenGrant(configuration, token, { ...params, ...target }).then(toTokens)),
    revoke: async (token, kind) => {
      if (server.revocation_endpoint === undefined) return false;
      await withErrors(() => sdk.tokenRevocation(configuration, token, { token_type_hint: kind }));
      return true;
    },
  };
}

async function discover({ issuer, clientId, allowsLoopbackHttp }: NativeClientSettings): Promise<sdk.Configuration> {
  const problem = addressProblem(issuer, allowsLoopbackHttp);
  if (problem !== null) throw new CallError(`is not called: ${problem}`);
  const configuration = await sdk.discovery(new URL(issuer), clientId, undefined, sdk.None(), {
    timeout: callMs / 1000,
    [sdk.customFetch]: providerFetch(validateSettings({ issuer, title: issuer, clientId, allowsLoopbackHttp, callMs })),
    execute: allowsLoopbackHttp ? [sdk.allowInsecureRequests] : [],
  });
  if (configuration.serverMetadata().issuer !== issuer)
    throw new CallError("has a discovery document of another issuer");
  return configuration;
}

function toTokens(answer: sdk.TokenEndpointResponse): Tokens {
  if (answer.token_type !== "bearer") throw new CallError("sent an access token of another type than Bearer");
  return {
    accessToken: answer.access_token,
    refreshToken: answer.refresh_token ?? null,
    livesMs: answer.expires_in === undefined ? null : answer.expires_in * 1000,
    scopes: answer.scope?.split(" ") ?? null,
  };
}
