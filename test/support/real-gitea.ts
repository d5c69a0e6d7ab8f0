// Starts a real Gitea on loopback, with a user for the bot and one for a person. It calls no other host.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { type Json, textAt } from "../../src/core/json/json.ts";
import { startProcess, tailsOf } from "../cluster/component-process.ts";
import { freePorts } from "../cluster/ports.ts";
import { until } from "../cluster/until.ts";
import { condaProgram } from "./conda.ts";
import type { Teardown } from "./git-hosts.ts";

type Files = Readonly<Record<string, string | { readonly content: string | Buffer; readonly mode?: string }>>;

export interface RealGitea {
  readonly url: string;
  /** Of the user `countersign`, who is an admin. It has only the scope `write:repository`. */
  readonly token: string;
  /** A call below /api/v1 by the user `acme`, who owns the repositories. Throws for an error. */
  api(method: string, path: string, body?: Json): Promise<Json>;
  /** Creates the public repository `acme/NAME`, with one commit on `main` and on `branches`. Gives its clone address. */
  createRepository(name: string, files: Files, branches?: readonly string[]): Promise<string>;
}

const run = promisify(execFile);
const nobody = 65_534;
const password = "only-for-this-test";

const settings = (home: string, port: number): string => `WORK_PATH = ${home}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = ${port}
ROOT_URL = http://127.0.0.1:${port}/
LOCAL_ROOT_URL = http://127.0.0.1:${port}/
OFFLINE_MODE = true
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 60000
[security]
INSTALL_LOCK = true
PASSWORD_HASH_ALGO = pbkdf2_v1
[picture]
DISABLE_GRAVATAR = true
ENABLE_FEDERATED_AVATAR = false
[cron.update_checker]
ENABLED = false
[actions]
ENABLED = false
[mirror]
ENABLED = false
[indexer]
ISSUE_INDEXER_TYPE = db
[log]
LEVEL = Warn
`;

export async function startRealGitea(t: Teardown): Promise<RealGitea> {
  const installed = await condaProgram("gitea", "1.25.5");
  const home = mkdtempSync(join(tmpdir(), "countersign-gitea-"));
  const [port = 0] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  // It refuses to run as root, and another user may not be able to read the cache.
  cpSync(installed, join(home, "gitea"), { dereference: true });
  writeFileSync(join(home, "app.ini"), settings(home, port));
  const isRoot = process.getuid?.() === 0;
  if (isRoot) await run("chown", ["-R", `${nobody}:${nobody}`, home]);
  const asNobody = isRoot ? ["setpriv", `--reuid=${nobody}`, `--regid=${nobody}`, "--clear-groups"] : [];
  const [program = "", ...args] = [...asNobody, join(home, "gitea"), "--config", join(home, "app.ini")];
  const environment = { PATH: "/usr/local/bin:/usr/bin:/bin", HOME: home, USER: "git" };
  const logFile = join(home, "gitea.log");
  const started = await startProcess({
    name: "gitea",
    program,
    args: [...args, "web"],
    logFile,
    environment,
    directory: home,
  });
  t.after(async () => {
    await started.stop();
    rmSync(home, { recursive: true, force: true, maxRetries: 5 });
  });
  const waiting = { what: "Gitea answers", withinMs: 300_000, everyMs: 200, hopeless: () => started.ended() };
  await until(waiting, async () => (await fetch(`${url}/api/healthz`)).ok || undefined).catch(
    async (cause: unknown) => {
      throw new Error(await tailsOf([started]), { cause });
    },
  );
  const user = (name: string) => ["--username", name, "--password", password, "--email", `${name}@example.com`];
  for (const name of ["acme", "countersign"])
    await run(program, [...args, "admin", "user", "create", ...user(name), "--admin", "--must-change-password=false"], {
      env: environment,
      cwd: home,
    });
  const api = apiOf(url, "acme");
  const scoped = { name: "bot", scopes: ["write:repository"] };
  return {
    url,
    api,
    token: textAt(await apiOf(url, "countersign")("POST", "/users/countersign/tokens", scoped), "sha1"),
    async createRepository(name, files, branches = []) {
      await api("POST", "/user/repos", { name, default_branch: "main" });
      await api("PUT", `/repos/acme/${name}/collaborators/countersign`, { permission: "admin" });
      await pushFirst(`http://acme:${password}@127.0.0.1:${port}/acme/${name}.git`, files, ["main", ...branches]);
      // Gitea records a push in the background.
      for (const one of ["main", ...branches])
        await until({ ...waiting, what: `Gitea has ${one}` }, () => api("GET", `/repos/acme/${name}/branches/${one}`));
      return `${url}/acme/${name}.git`;
    },
  };
}

function apiOf(url: string, user: string): RealGitea["api"] {
  const headers = { authorization: `Basic ${btoa(`${user}:${password}`)}`, "content-type": "application/json" };
  return async (method, path, body) => {
    const answer = await fetch(`${url}/api/v1${path}`, {
      method,
      headers,
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const text = await answer.text();
    assert.ok(answer.ok, `${method} ${path}: ${answer.status} ${text}`);
    return JSON.parse(text || "null") as Json;
  };
}

/** With the git program, because the API can't create a link or an executable file. */
async function pushFirst(remote: string, files: Files, branches: readonly string[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "countersign-clone-"));
  const git = (...args: string[]) =>
    run("git", args, { cwd: folder, env: { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: "1" } });
  try {
    for (const [path, file] of Object.entries(files)) {
      const { content, mode } = typeof file === "string" ? { content: file, mode: undefined } : file;
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      if (mode === "120000") symlinkSync(content, join(folder, path));
      else writeFileSync(join(folder, path), content, { mode: mode === "100755" ? 0o755 : 0o644 });
    }
    await git("init", "--quiet");
    await git("add", "--all");
    await git("-c", "user.name=Acme", "-c", "user.email=acme@example.com", "commit", "--quiet", "--message", "Start");
    await git("push", "--quiet", remote, ...branches.map((one) => `HEAD:refs/heads/${one}`));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
