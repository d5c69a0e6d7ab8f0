// Starts Debian's PgBouncer on loopback in front of the test server. It cannot outlive this process.
import { chown, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { startProcess, tailsOf } from "../cluster/component-process.ts";
import { freePorts } from "../cluster/ports.ts";
import { sql } from "./fresh.ts";
import { findPgbouncer } from "./programs.ts";
import { unprivileged } from "./server.ts";

export type PoolMode = "session" | "transaction" | "statement";

const readyWithinMs = 10_000;

/** The address of `url` by way of the pooler, which has nothing set but what it must have. */
export async function startPgbouncer(
  t: Pick<TestContext, "after">,
  url: string,
  mode: PoolMode,
  poolSize = 20,
  more: { readonly passwords?: Readonly<Record<string, string>>; readonly settings?: readonly string[] } = {},
): Promise<string> {
  const program = findPgbouncer(process.env);
  const server = new URL(url);
  const directory = await mkdtemp(join(tmpdir(), "countersign-pgbouncer-"));
  t.after(() => rm(directory, { recursive: true, force: true }));
  const [port] = await freePorts(1);
  const files = {
    "users.txt": Object.entries({ [server.username]: server.password, ...more.passwords })
      .map(([user, password]) => `"${user}" "${password}"\n`)
      .join(""),
    "pgbouncer.ini": `[databases]
* = host=${server.hostname} port=${server.port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_type = scram-sha-256
auth_file = ${join(directory, "users.txt")}
pool_mode = ${mode}
default_pool_size = ${poolSize}
${(more.settings ?? []).join("\n")}
`,
  };
  // It refuses to run as root, as PostgreSQL does.
  const as = await unprivileged();
  for (const [name, text] of Object.entries(files)) await writeFile(join(directory, name), text, { mode: 0o600 });
  if (as !== null)
    for (const path of [directory, ...Object.keys(files).map((name) => join(directory, name))])
      await chown(path, as.uid, as.gid);
  const asWhom = as === null ? [] : [`--reuid=${as.uid}`, `--regid=${as.gid}`, "--clear-groups", "--", program];
  const running = await startProcess({
    name: "pgbouncer",
    program: as === null ? program : "setpriv",
    args: [...asWhom, join(directory, "pgbouncer.ini")],
    logFile: join(directory, "pgbouncer.log"),
    environment: { PATH: "/usr/bin:/bin" },
  });
  t.after(() => running.stop());
  server.port = String(port);
  const until = Date.now() + readyWithinMs;
  while (!(await sql(server.href, "SELECT 1").then(...isAnswered))) {
    if (running.ended() !== undefined || Date.now() > until)
      throw new Error(`PgBouncer did not start:\n${await tailsOf([running])}`);
    await pause(50);
  }
  return server.href;
}

const isAnswered = [() => true, () => false] as const;
