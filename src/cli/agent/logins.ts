// Stores this user's sign-ins, in one file per bot that only the user can read.
import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setTimeout as wait } from "node:timers/promises";
import { z } from "zod";
import { writeFileAtomic } from "../../audit/write-atomic.ts";
import type { NativeClientSettings, Tokens } from "../../integrations/oidc/native-client.ts";
import { ActionableError, parseJsonBody } from "./bot-client.ts";

const loginSchema = z.object({
  origin: z.string(),
  issuer: z.string(),
  clientId: z.string(),
  resource: z.string().nullable(),
  /** Extra parameters to send with the refresh token. */
  refreshWith: z.record(z.string(), z.string()),
  /** The command that created the sign-in, to type again when it expires. */
  command: z.string(),
  accessToken: z.string(),
  refreshToken: z.string().nullable(),
  refreshAt: z.number().nullable(),
});

export type Login = Readonly<z.infer<typeof loginSchema>>;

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

const loginFileName = (origin: string): string => `${encodeURIComponent(origin)}.json`;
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
  const { data } = loginSchema.safeParse(parseJsonBody(text));
  // A file that was copied or renamed holds another bot's token.
  if (data?.origin === origin) return data;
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

/** The timeout for the lock. It is longer than the lock holder's calls can take. */
const lockTimeoutMs = 50_000;

/**
 * Runs `work` under a lock across all processes. Every change to a sign-in needs it: a refresh token that is used twice
 * ends the sign-in.
 * SQLite is used for its file lock, which the system frees when a process dies. With a plain lock file, we would have
 * to guess whether its owner has died.
 */
export async function withLoginLock<T>(folder: string, origin: string, work: () => Promise<T>): Promise<T> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const lock = new DatabaseSync(join(folder, `.${loginFileName(origin)}.lock`));
  try {
    for (const since = performance.now(); !tryLock(lock); await wait(10 + Math.random() * 30)) {
      if (performance.now() - since > lockTimeoutMs)
        throw new ActionableError(
          `Another countersign process is stuck on the sign-in for ${origin}. End it and try again.`,
        );
    }
    return await work();
  } finally {
    lock.close();
  }
}

function tryLock(lock: DatabaseSync): boolean {
  try {
    lock.exec("begin immediate");
    return true;
  } catch (error) {
    const sqliteBusy = 5;
    if (error instanceof Error && "errcode" in error && error.errcode === sqliteBusy) return false;
    throw error;
  }
}
