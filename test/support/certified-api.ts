// Configures oidc-provider for agents: resources, a native client, device flow, introspection and revocation.

export interface CertifiedApi {
  readonly resource: string;
  /** Asked for each token. */
  readonly format: () => "jwt" | "opaque";
}

export const nativeClient = "countersign-login";

interface Usual {
  readonly clients: readonly object[];
  readonly features: object;
  readonly ttl: object;
  readonly scopes: readonly string[];
}

interface Context {
  body: string;
}

/** Its own pages send their forms by script. */
const page = (context: Context, form: string): void => {
  context.body = form.replace("</form>", "<button>Continue</button></form>");
};

export function withApi(usual: Usual, { resource, format }: CertifiedApi): object {
  const native = {
    client_id: nativeClient,
    application_type: "native",
    token_endpoint_auth_method: "none",
    redirect_uris: ["http://127.0.0.1/callback"],
    grant_types: ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
  };
  const getResourceServerInfo = (_: unknown, asked: string) => {
    if (asked !== resource) throw new Error(`no resource ${asked}`);
    return { scope: "read propose", accessTokenFormat: format(), jwt: { sign: { alg: "ES256" } } };
  };
  return {
    ...usual,
    clients: [...usual.clients, native],
    clientDefaults: { id_token_signed_response_alg: "ES256" },
    scopes: [...usual.scopes, "offline_access", "read", "propose"],
    ttl: { ...usual.ttl, RefreshToken: 3_600, DeviceCode: 600 },
    features: {
      ...usual.features,
      resourceIndicators: { enabled: true, getResourceServerInfo },
      registration: { enabled: true },
      introspection: { enabled: true, allowedPolicy: () => true },
      revocation: { enabled: true, allowedPolicy: () => true },
      deviceFlow: {
        enabled: true,
        userCodeInputSource: page,
        userCodeConfirmSource: page,
        successSource: (context: Context) => page(context, "Signed in"),
      },
    },
  };
}
