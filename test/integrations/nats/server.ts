// Starts a real NATS server on loopback for one test: Debian's, or a current one built from the pinned module.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { programsFor } from "../../cluster/build.ts";
import { type Started, startProcess } from "../../cluster/component-process.ts";
import { freePorts } from "../../cluster/ports.ts";
import { until } from "../../cluster/until.ts";

export const debianNats = "/usr/sbin/nats-server";
export const builds = ["Debian's", "the current"] as const;
type Build = (typeof builds)[number];

export interface NatsServer {
  readonly url: string;
  readonly port: number;
  /** By SIGKILL. What it has stored stays. */
  kill(): Promise<void>;
  start(): Promise<void>;
}

async function programOf(build: Build): Promise<string> {
  if (build === "Debian's") {
    if (!existsSync(debianNats)) throw new Error(`${debianNats} is missing: apt-get install nats-server`);
    return debianNats;
  }
  const say = (line: string) => void process.stderr.write(`test bed: ${line}\n`);
  return (await programsFor({ environment: process.env, say }, ["nats-server"])).get("nats-server") ?? "";
}

/** `more`: further lines of its configuration. */
export async function startNats(
  t: { after(work: () => Promise<void>): void },
  build: Build,
  more = "",
): Promise<NatsServer> {
  const program = await programOf(build);
  const directory = mkdtempSync(join(tmpdir(), "countersign-nats-"));
  const [port = 0] = await freePorts(1);
  const config = join(directory, "nats.conf");
  writeFileSync(config, `listen: "127.0.0.1:${port}"\njetstream { store_dir: "${directory}" }\n${more}\n`);
  let started: Started | undefined;
  const kill = async () => started?.stop();
  async function start(): Promise<void> {
    const logFile = join(directory, "nats.log");
    writeFileSync(logFile, "");
    started = await startProcess({ name: "nats-server", program, logFile, environment: {}, args: ["-c", config] });
    const log = () => readFileSync(logFile, "utf8");
    const hopeless = () => (started?.ended() === undefined ? undefined : log());
    const waitLimit = { what: "NATS is ready", withinMs: 30_000, everyMs: 20, hopeless };
    await until(waitLimit, async () => log().includes("Server is ready") || undefined);
  }
  t.after(async () => {
    await kill();
    rmSync(directory, { recursive: true, force: true });
  });
  await start();
  return { url: `nats://127.0.0.1:${port}`, port, kill, start };
}
