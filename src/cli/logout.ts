// `countersign logout`: revokes the tokens of a sign-in at the provider, and deletes them here.
import { parseArgs } from "node:util";
import { openNativeClient } from "../integrations/oidc/native-client.ts";
import { ProviderFailure } from "../integrations/oidc/native-errors.ts";
import { ActionableError, parseOrigin } from "./agent/bot-client.ts";
import { withLoginLock } from "./agent/login-lock.ts";
import { clientSettings, findOnlyOrigin, type Login, loginsFolder, readLogin, removeLogin } from "./agent/logins.ts";
import { withPlainErrors } from "./agent/plain-errors.ts";
import { UsageError } from "./args.ts";
import type { CliRun } from "./commands.ts";

const providerHint = "To end the sign-in there, remove this client's access on your account's page at the provider.";

export const logout: CliRun = withPlainErrors(async (argv, env) => {
  const { positionals } = parseArgs({ args: [...argv], allowPositionals: true, strict: true });
  if (positionals.length > 1) throw new UsageError("Name one bot at most.");
  const address = positionals[0] ?? env.COUNTERSIGN_URL;
  const folder = loginsFolder(env);
  const origin = address ? parseOrigin(address) : await findOnlyOrigin(folder, "logout");
  const message =
    origin === null ? "You are not signed in." : await withLoginLock(folder, origin, () => signOut(folder, origin));
  const tokenNote = env.COUNTERSIGN_TOKEN ? "COUNTERSIGN_TOKEN is set, and countersign mcp still uses it.\n" : "";
  process.stdout.write(`${message}\n${tokenNote}`);
  return 0;
});

/** Deletes the file whatever the provider answers: a person who signs out wants no token left on this machine. */
async function signOut(folder: string, origin: string): Promise<string> {
  try {
    const login = await readLogin(folder, origin);
    if (login === null) return `You are not signed in at ${origin}.`;
    const signedOutMessage = `You are signed out of ${origin}.`;
    return (await revokeTokens(login))
      ? signedOutMessage
      : `${signedOutMessage} The provider offers no way to revoke tokens. ${providerHint}`;
  } catch (error) {
    if (!(error instanceof ProviderFailure || error instanceof ActionableError)) throw error;
    const why = error instanceof ActionableError ? "Their file could not be read." : error.message;
    throw new ActionableError(
      `The tokens for ${origin} are deleted here, but were not revoked. ${why} ${providerHint}`,
    );
  } finally {
    await removeLogin(folder, origin);
  }
}

async function revokeTokens(login: Login): Promise<boolean> {
  const client = await openNativeClient(clientSettings(login));
  if (login.refreshToken === null) return client.revoke(login.accessToken, "access_token");
  const isRevoked = await client.revoke(login.refreshToken, "refresh_token");
  // RFC 7009, section 2: a provider need not be able to revoke access tokens.
  await client.revoke(login.accessToken, "access_token").catch(() => false);
  return isRevoked;
}
