// Stores this user's sign-ins, in one file per bot that only the user can read.
import { readdir, readFile, rm } from "node:fs/promises";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { writeFileAtomic } from "../../audit/write-atomic.ts";
import { isJsonObject, type Json, type JsonObject } from "../../core/json/json.ts";
import type { NativeClientSettings, Tokens } from "../../integrations/oidc/native-client.ts";
import { ActionableError, parseJsonBody } from "./bot-client.ts";

export interface Login {
  readonly origin: string;
  readonly issuer: string;
  readonly clientId: string;
  readonly resource: string | null;
  /** Extra parameters to send with the refresh token. */
  readonly refreshWith: Readonly<Record<string, string>>;
  /** The command that created the sign-in, to type again when it expires. */
  readonly command: string;
  readonly accessToken: string;
  readonly refreshToken: string | null;
  readonly refreshAt: number | null;
}

/** A schema would take longer to load than all the rest of `countersign ops`. */
function isLogin(value: Json | undefined): value is JsonObject & Login {
  if (!isJsonObject(value) || !isJsonObject(value.refreshWith)) return false;
  const { origin, issuer, clientId, resource, refreshWith, command, accessToken, refreshToken, refreshAt } = value;
  const optional = [resource, refreshToken].filter((text) => text !== null);
  const texts = [origin, issuer, clientId, command, accessToken, ...optional, ...Object.values(refreshWith)];
  return texts.every((text) => typeof text === "string") && (refreshAt === null || typeof refreshAt === "number");
}

/** Allows a provider over plain http only if the bot uses http too, which means that it runs on this machine. */
export function clientSettings(
  login: Pick<Login, "origin" | "issuer" | "clientId" | "resource">,
): NativeClientSettings {
  const { origin, issuer, clientId, resource } = login;
  return { issuer, clientId, resource, allowsLoopbackHttp: origin.startsWith("http://") };
}

/** Schedules the refresh shortly before the token expires, so that it does not expire in transit. */
export function toStoredTokens({ accessToken, refreshToken, livesMs }: Tokens, now: number) {
  return {
    accessToken,
    refreshToken,
    refreshAt: livesMs === null ? null : now + Math.max(livesMs / 2, livesMs - 30_000),
  };
}

export function loginsFolder({ XDG_CONFIG_HOME: configHome = "", APPDATA, HOME }: NodeJS.ProcessEnv): string {
  const defaultFolder = (process.platform === "win32" && APPDATA) || join(HOME || homedir(), ".config");
  return join(isAbsolute(configHome) ? configHome : defaultFolder, "countersign", "logins");
}

export const loginFileName = (origin: string): string => `${encodeURIComponent(origin)}.json`;
export const loginFile = (folder: string, origin: string): string => join(folder, loginFileName(origin));

/** Returns the one bot that this user is signed in at, or null for none. Throws `ActionableError` for several. */
export async function findOnlyOrigin(folder: string, subcommand: string): Promise<string | null> {
  const names = (await readdir(folder).catch(nullIfMissing)) ?? [];
  const origins = names.flatMap((name) =>
    /^https?%3A.*\.json$/.test(name) ? [decodeURIComponent(name.slice(0, -5))] : [],
  );
  if (origins.length <= 1) return origins[0] ?? null;
  const commands = origins.sort().map((origin) => `countersign ${subcommand} ${origin}`);
  throw new ActionableError(`You are signed in at several bots. Name one: ${commands.join(", or ")}`);
}

export async function readLogin(folder: string, origin: string): Promise<Login | null> {
  const file = loginFile(folder, origin);
  const text = await readFile(file, "utf8").catch(nullIfMissing);
  if (text === null) return null;
  const login = parseJsonBody(text);
  // A file that was copied or renamed holds another bot's token.
  if (isLogin(login) && login.origin === origin) return login;
  throw new ActionableError(`${file} holds no sign-in for ${origin}. Type: countersign login ${origin}`);
}

export const writeLogin = (folder: string, login: Login): Promise<void> =>
  writeFileAtomic(folder, {
    name: loginFileName(login.origin),
    text: `${JSON.stringify(login, null, 2)}\n`,
    mode: 0o600,
  });

export const removeLogin = (folder: string, origin: string): Promise<void> =>
  rm(loginFile(folder, origin), { force: true });

function nullIfMissing(error: NodeJS.ErrnoException): null {
  if (error.code === "ENOENT") return null;
  throw new ActionableError(`${error.path} can't be read (${error.code}). Check its owner and mode.`);
}

export async function requireLogin(folder: string, origin: string | null): Promise<Login> {
  const login = origin === null ? null : await readLogin(folder, origin);
  if (login !== null) return login;
  throw new ActionableError(
    `You are not signed in to Countersign. In a terminal, type: countersign login ${origin ?? "https://YOUR-BOT"}`,
  );
}

export const signInAgainHint = ({ command }: Login): string => `To sign in again, type: ${command}`;
