// Supplies the token of `countersign mcp` and `ops`, from the environment or a sign-in, and the one bot it may be sent to.
import { UsageError } from "../args.ts";
import { parseOrigin } from "./bot-client.ts";
import { findOnlyOrigin, type Login, loginsFolder, requireLogin, signInAgainHint } from "./logins.ts";

export interface Credential {
  readonly origin: string;
  readonly token: string;
  /** A sentence that tells the person how to get a new token. */
  readonly renewalHint: string;
  /** It is a CI run's own token, which the bot takes at another path. */
  readonly isPipeline?: true;
}

/** `current` and `after` reject with `ActionableError`. `signal` ends the wait for a run's token. */
export interface Credentials {
  current(signal?: AbortSignal): Promise<Credential>;
  /** Returns a new credential after the bot refused this one, or null if none is available. */
  after(refused: Credential, signal?: AbortSignal): Promise<Credential | null>;
}

/** Throws `UsageError`. `usage` is what stands before a bot's address in the command. */
export function loadCredentials(argument: string | undefined, env: NodeJS.ProcessEnv, usage = "mcp"): Credentials {
  const [givenOrigin, envOrigin] = [argument, env.COUNTERSIGN_URL].map((address) =>
    address ? parseOrigin(address) : null,
  );
  const origin = givenOrigin ?? envOrigin ?? null;
  if (!env.COUNTERSIGN_TOKEN?.trim()) return loginCredentials(loginsFolder(env), origin, usage);
  if (origin === null)
    throw new UsageError("COUNTERSIGN_TOKEN is set, but not the bot that it is for. Set COUNTERSIGN_URL.");
  const token = requireTokenFor(origin, "COUNTERSIGN_TOKEN", env);
  const renewalHint = `Put a new token into COUNTERSIGN_TOKEN, or unset it and type: countersign login ${origin}`;
  return { current: async () => ({ origin, token, renewalHint }), after: async () => null };
}

/** Returns the token in this variable. Throws `UsageError` if it is malformed, or is for another bot. */
export function requireTokenFor(origin: string, variable: string, env: NodeJS.ProcessEnv): string {
  const envOrigin = env.COUNTERSIGN_URL ? parseOrigin(env.COUNTERSIGN_URL) : origin;
  if (envOrigin !== origin)
    throw new UsageError(
      `${variable} is for ${envOrigin}, so it is not sent to ${origin}. Unset it, or name no address.`,
    );
  const token = env[variable]?.trim() ?? "";
  if (!isHeaderSafe(token))
    throw new UsageError(
      `${variable} has a space or an unusual character. Set it to the token alone, without “Bearer”.`,
    );
  return token;
}

export const isHeaderSafe = (token: string): boolean => /^[\x21-\x7e]+$/.test(token);

/** The file is read for each call, so a sign-in or sign-out counts at once; the bot stays the same for the whole process. */
function loginCredentials(folder: string, givenOrigin: string | null, usage: string): Credentials {
  let origin = givenOrigin;
  let renewing: Promise<Login> | null = null;
  const renew = (old: Login): Promise<Login> => {
    renewing ??= import("./refresh.ts")
      .then(({ refreshLogin }) => refreshLogin(folder, old))
      .finally(() => {
        renewing = null;
      });
    return renewing;
  };
  return {
    async current() {
      origin ??= await findOnlyOrigin(folder, usage);
      const login = await requireLogin(folder, origin);
      const isDue = login.refreshToken !== null && login.refreshAt !== null && Date.now() >= login.refreshAt;
      // If the refresh fails, the old token may still work. If the bot refuses it, `after` reports the cause.
      return toCredential(isDue ? await renew(login).catch(() => login) : login);
    },
    async after(refused) {
      const login = await renew({ ...(await requireLogin(folder, refused.origin)), accessToken: refused.token });
      return login.accessToken === refused.token ? null : toCredential(login);
    },
  };
}

const toCredential = (login: Login): Credential => ({
  origin: login.origin,
  token: login.accessToken,
  renewalHint: signInAgainHint(login),
});
