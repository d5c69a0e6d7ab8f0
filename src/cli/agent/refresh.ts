// Gets a new access token for a stored sign-in. Most commands need none, so this is loaded when one is due.
import { openNativeClient } from "../../integrations/oidc/native-client.ts";
import { ProviderFailure } from "../../integrations/oidc/native-errors.ts";
import { ActionableError } from "./bot-client.ts";
import { withLoginLock } from "./login-lock.ts";
import { clientSettings, type Login, requireLogin, signInAgainHint, toStoredTokens, writeLogin } from "./logins.ts";

export function refreshLogin(folder: string, old: Login): Promise<Login> {
  return withLoginLock(folder, old.origin, () => refreshUnderLock(folder, old));
}

/** Another process may have refreshed the token while this one waited. */
async function refreshUnderLock(folder: string, old: Login): Promise<Login> {
  const login = await requireLogin(folder, old.origin);
  if (login.accessToken !== old.accessToken || login.refreshToken === null) return login;
  try {
    const client = await openNativeClient(clientSettings(login));
    const tokens = await client.refresh(login.refreshToken, login.refreshWith);
    const next = {
      ...login,
      ...toStoredTokens(tokens, Date.now()),
      refreshToken: tokens.refreshToken ?? login.refreshToken,
    };
    await writeLogin(folder, next);
    return next;
  } catch (error) {
    if (!(error instanceof ProviderFailure)) throw error;
    const next = error.isRefused ? signInAgainHint(login) : "Try again in a minute.";
    throw new ActionableError(
      `Your token for ${login.origin} has expired and could not be refreshed. ${error.message} ${next}`,
    );
  }
}
