// Starts Debian's tinyproxy on loopback, and tells which hosts it was asked for.
//
// Clients bypass a proxy for loopback, so tests call their servers by a name that ends in `.test`. tinyproxy hands every
// request to a relay here, which takes such a name for 127.0.0.1 and refuses all else: nothing is resolved or dialled outside.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../cluster/ports.ts";
import { pause } from "./pause.ts";

interface Teardown {
  after(end: () => void | Promise<void>): void;
}

export interface Tinyproxy {
  /** With the user and the password, if it asks for them. */
  readonly url: string;
  /** All six proxy variables, for a child process or for `useProxyVariables`. */
  readonly env: Readonly<Record<string, string>>;
  /** `HOST:PORT` of each request so far, refused ones included, from tinyproxy's own log. */
  seen(): readonly string[];
}

export interface TinyproxyOptions {
  /** Letters, digits, dots and dashes only, as tinyproxy's configuration demands. */
  readonly login?: { readonly user: string; readonly password: string };
  /** Other hosts get 403. By default all are allowed. */
  readonly onlyHosts?: readonly string[];
}

const program = "/usr/bin/tinyproxy";

export async function startTinyproxy(t: Teardown, { login, onlyHosts }: TinyproxyOptions = {}): Promise<Tinyproxy> {
  if (!existsSync(program)) throw new Error(`${program} is missing. Install it: apt-get install tinyproxy-bin`);
  const folder = mkdtempSync(join(tmpdir(), "tinyproxy-"));
  const [log, filter, config] = [join(folder, "log"), join(folder, "filter"), join(folder, "conf")];
  const relayPort = await startRelay(t);
  const [port] = await freePorts(1);
  writeFileSync(filter, (onlyHosts ?? []).map((host) => `^${host.replaceAll(".", "\\.")}$\n`).join(""));
  const lines = [
    `Port ${port}`,
    "Listen 127.0.0.1",
    "Timeout 600",
    "MaxClients 200",
    `LogFile "${log}"`,
    "LogLevel Info",
    `Upstream http 127.0.0.1:${relayPort}`,
    ...(login === undefined ? [] : [`BasicAuth ${login.user} ${login.password}`]),
    ...(onlyHosts === undefined ? [] : [`Filter "${filter}"`, "FilterDefaultDeny Yes"]),
  ];
  writeFileSync(config, `${lines.join("\n")}\n`);
  const child = spawn(program, ["-d", "-c", config], { stdio: ["ignore", "ignore", "inherit"], env: {} });
  const closed = once(child, "close");
  const logged = (): string => (existsSync(log) ? readFileSync(log, "utf8") : "");
  t.after(async () => {
    child.kill("SIGKILL");
    await closed;
    rmSync(folder, { recursive: true, force: true });
  });
  while (!logged().includes("Accepting connections")) {
    if (child.exitCode !== null) throw new Error(`tinyproxy ended with ${child.exitCode}: ${logged()}`);
    await pause();
  }
  const url = `http://${login === undefined ? "" : `${login.user}:${login.password}@`}127.0.0.1:${port}`;
  return {
    url,
    env: { HTTPS_PROXY: url, HTTP_PROXY: url, NO_PROXY: "", https_proxy: url, http_proxy: url, no_proxy: "" },
    seen: () =>
      [...logged().matchAll(/Request \(file descriptor \d+\): \w+ (?:http:\/\/)?([^ /]+)/g)].map(
        ([, host = ""]) => host,
      ),
  };
}

/** The URL of a server on loopback, under a name that only the proxy can reach. `name` ends in `.test`. */
export const behindProxy = (url: string, name: string): string => url.replace(/127\.0\.0\.1|localhost/, name);

/** Gives this process these proxy variables and no others until the test ends. */
export function useProxyVariables(t: Teardown, variables: Readonly<Record<string, string>>): void {
  const names = ["HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY"].flatMap((name) => [name, name.toLowerCase()]);
  const set = (values: Readonly<Record<string, string | undefined>>): void => {
    for (const name of names) {
      if (values[name] === undefined) delete process.env[name];
      else process.env[name] = values[name];
    }
  };
  const before = { ...process.env };
  t.after(() => set(before));
  set(variables);
}

async function startRelay(t: Teardown): Promise<number> {
  const portOf = (address: string): number | null => {
    const url = URL.parse(address);
    return url !== null && /(\.test|^127\.0\.0\.1)$/.test(url.hostname) ? Number(url.port || 80) : null;
  };
  const relay = createServer((asked, answer) => {
    const port = portOf(asked.url ?? "");
    if (port === null) return void answer.writeHead(502).end();
    const { pathname, search } = new URL(asked.url ?? "");
    const { method, headers } = asked;
    const onward = request({ host: "127.0.0.1", port, path: pathname + search, method, headers, agent: false }, (got) =>
      got.pipe(answer.writeHead(got.statusCode ?? 502, got.headers)),
    );
    asked.pipe(onward.on("error", () => answer.destroy()));
  });
  relay.on("connect", ({ url }, client) => {
    const refuse = (): void => void client.end("HTTP/1.1 502 Bad Gateway\r\n\r\n");
    const port = portOf(`http://${url}`);
    client.on("error", () => client.destroy());
    if (port === null) return refuse();
    const server = connect({ port, host: "127.0.0.1", noDelay: true }).once("error", refuse);
    client.once("close", () => server.destroy());
    server.once("connect", () => {
      server.off("error", refuse).on("error", () => client.destroy());
      client.write("HTTP/1.1 200 Connection established\r\n\r\n");
      client.pipe(server).pipe(client);
    });
  });
  const sockets = new Set<Socket>();
  relay.on("connection", (socket) => sockets.add(socket.once("close", () => sockets.delete(socket))));
  await once(relay.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  });
  return (relay.address() as AddressInfo).port;
}
