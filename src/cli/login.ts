// `countersign login`: gets a token for `countersign ops` and `mcp` from the identity provider. Needs no bot configuration.

import { parseArgs } from "node:util";
import { type AgentScope, agentScopes, resourceUrl } from "../core/config/agent-oauth.ts";
import { type NativeClient, openNativeClient, type Tokens } from "../integrations/oidc/native-client.ts";
import {
  ActionableError,
  fetchSignInSettings,
  parseOrigin,
  printable,
  type SignInSettings,
} from "./agent/bot-client.ts";
import { postMcpMessage } from "./agent/exchange.ts";
import { errorFromResponse } from "./agent/http-errors.ts";
import { withLoginLock } from "./agent/login-lock.ts";
import { clientSettings, loginFile, loginsFolder, toStoredTokens, writeLogin } from "./agent/logins.ts";
import { withPlainErrors } from "./agent/plain-errors.ts";
import { openRedirectListener } from "./agent/redirect-listener.ts";
import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";

const say = (text: string): void => void process.stdout.write(`${text}\n`);

export const login: CliRun = withPlainErrors(async (argv, env) => {
  const loginArgs = parseLoginArgs(argv, env);
  const { origin, command } = loginArgs;
  const settings = await fetchSignInSettings(origin);
  const clientId = loginArgs.clientId ?? settings.clientId;
  if (clientId === "")
    throw new ActionableError(
      `The bot names no client to sign in with. Ask its admin to set agents.oauth.loginClientId, or type: ${command} --client-id ID`,
    );
  // Entra ID finds the API by the scopes' prefix, and refuses a `resource` that is not that prefix (AADSTS9010010).
  const isPrefixed = settings.scopePrefix !== "";
  const resource = isPrefixed && settings.scopePrefix !== `${resourceUrl(origin)}/` ? null : resourceUrl(origin);
  const clientInfo = { origin, issuer: settings.issuer, clientId, resource };
  const client = await openNativeClient(clientSettings(clientInfo));
  if (loginArgs.isDevice && !client.hasDeviceFlow)
    throw new ActionableError(
      `The identity provider ${settings.issuer} does not offer the device flow. On a machine with a browser, type: ${command.replace(" --device", "")}`,
    );
  const offlineScopes = client.scopes?.includes("offline_access") === true ? ["offline_access"] : [];
  const scope = [...loginArgs.scopes.map((name) => settings.scopes[name]), ...offlineScopes].join(" ");
  // OpenID Connect Core 1.0, section 11, requires this prompt for a refresh token. At Entra ID it would need an admin.
  const parameters = { scope, ...(offlineScopes.length > 0 && !isPrefixed && { prompt: "consent" }) };
  const tokens = loginArgs.isDevice
    ? await signInByDevice(client, scope)
    : await signInByBrowser(client, parameters, settings.port);
  const stored = {
    ...clientInfo,
    command,
    refreshWith: isPrefixed ? { scope } : {},
    ...toStoredTokens(tokens, Date.now()),
  };
  const granted = grantedScopes(tokens, settings, loginArgs.scopes);
  await checkToken(origin, tokens.accessToken);
  const folder = loginsFolder(env);
  await withLoginLock(folder, origin, () => writeLogin(folder, stored));
  say(`You are signed in at ${origin}. Your agent may ${granted.join(" and ")}.`);
  if (tokens.refreshToken === null) say("The provider gave no refresh token: sign in again when this token expires.");
  say(`The token is in ${loginFile(folder, origin)}\nLet your agent start: countersign mcp ${origin}`);
  say("Or send a command yourself: countersign ops status");
  return 0;
});

function parseLoginArgs(argv: readonly string[], env: NodeJS.ProcessEnv) {
  const options = { device: { type: "boolean" }, scope: { type: "string" }, "client-id": { type: "string" } } as const;
  const { values, positionals } = parseArgs({ args: [...argv], options, allowPositionals: true, strict: true });
  const [address = env.COUNTERSIGN_URL, ...others] = positionals;
  if (!address || others.length > 0) throw new UsageError("Name the bot: countersign login https://ops.example.com");
  const { device: isDevice = false, scope = "propose", "client-id": clientId } = values;
  if (scope !== "read" && scope !== "propose")
    throw new UsageError(`--scope is read or propose, not “${scope}”. With propose an agent may also read.`);
  const origin = parseOrigin(address);
  const flags = [isDevice && "--device", scope === "read" && "--scope read", clientId && `--client-id ${clientId}`];
  const command = ["countersign login", origin, ...flags].filter(Boolean).join(" ");
  return { origin, isDevice, clientId, command, scopes: scope === "read" ? (["read"] as const) : agentScopes };
}

async function signInByBrowser(
  client: NativeClient,
  parameters: Readonly<Record<string, string>>,
  port: number,
): Promise<Tokens> {
  const listener = await openRedirectListener(port);
  try {
    const { address, state, finish } = await client.byBrowser({ ...parameters, redirect_uri: listener.redirectUri });
    const answer = listener.answer(state);
    say(`To sign in, open this address in a browser on this machine:\n\n  ${address.href}\n`);
    return await finish(await answer);
  } finally {
    listener.close();
  }
}

async function signInByDevice(client: NativeClient, scope: string): Promise<Tokens> {
  const { address, code, finish } = await client.byDevice({ scope });
  say(`To sign in, open this address on any device:\n\n  ${address.href}\n\nThe code is ${printable(code)}\n`);
  return finish();
}

/** Some providers grant every scope that the person ever consented to, which would let a read-only agent propose. */
export function grantedScopes(
  { scopes: tokenScopes }: Pick<Tokens, "scopes">,
  settings: Pick<SignInSettings, "scopes" | "scopePrefix">,
  requested: readonly AgentScope[],
): readonly AgentScope[] {
  if (tokenScopes === null) return requested;
  const scopeSpellings = (scope: AgentScope) => [
    settings.scopes[scope],
    settings.scopes[scope].slice(settings.scopePrefix.length),
  ];
  const granted = agentScopes.filter((scope) => scopeSpellings(scope).some((name) => tokenScopes.includes(name)));
  if (granted.length === 0)
    throw new ActionableError(
      `The provider did not grant the scope ${settings.scopes.read}. Ask its admin to allow it for you.`,
    );
  if (granted.every((scope) => requested.includes(scope))) return granted;
  throw new ActionableError(
    `You asked to read only, but the provider also granted ${settings.scopes.propose}, so the token was not kept. Use --client-id with a client that may only read.`,
  );
}

/** Tries the token at once, so that the person learns right away if the bot refuses it. */
async function checkToken(origin: string, token: string): Promise<void> {
  const credential = { origin, token, renewalHint: "The token was not kept. Send this message to the bot's admin." };
  const message = { jsonrpc: "2.0", id: 1, method: "ping" };
  const ping = { message, handshake: {}, signal: AbortSignal.timeout(15_000), heard: () => undefined };
  const answer = await postMcpMessage(credential, ping).catch(() => null);
  if (answer?.status === 401 || answer?.status === 403) throw errorFromResponse(answer, credential);
}
