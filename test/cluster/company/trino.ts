// Starts a real Trino from Maven Central on loopback, with passwords over TLS and a queue that runs two queries at once.
import { pbkdf2Sync } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { Agent, request } from "undici";
import { at, type Json, textAt } from "../../../src/core/json/json.ts";
import { findJava, installOnce, unpackFromMaven } from "../../support/java.ts";
import type { Teardown } from "../../support/test-env.ts";
import { issue, newAuthority, validAround } from "../certificates.ts";
import { startProcess, tailsOf } from "../component-process.ts";
import { freePorts } from "../ports.ts";
import { until } from "../until.ts";

const version = "476";
const sha256 = "0f388f9967c177ae70a47c099082fc95387f0c3cb96d8000d1d41fc3a5223158";
const password = "only-for-tests";
const users = ["countersign", "analyst"];

export interface Trino {
  readonly url: string;
  readonly ca: string;
  /** USER:PASSWORD of `countersign`. */
  readonly token: string;
  /** As `analyst`. Nobody reads the result, so a query with a large one runs for good without using CPU. Returns its id. */
  submit(sql: string): Promise<string>;
}

export async function startTrino(t: Teardown): Promise<Trino> {
  const java = findJava("Trino", 24);
  const installed = await installOnce(`trino/${version}`, (scratch) =>
    unpackFromMaven(scratch, `io.trino:trino-server-core:${version}`, sha256),
  );
  const directory = mkdtempSync(join(tmpdir(), "countersign-trino-"));
  const [httpPort = 0, port = 0] = await freePorts(2);
  const ca = configure(directory, installed, { httpPort, port });
  const started = await startProcess({
    name: "trino",
    program: java,
    logFile: join(directory, "trino.log"),
    environment: {},
    directory,
    args: [
      ...["-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseG1GC", "-XX:-UsePerfData", "-Dfile.encoding=UTF-8"],
      // Names are looked up in this file alone, so no name server is asked.
      ...["-Djdk.net.hosts.file=etc/hosts", "-Djava.net.preferIPv4Stack=true", "-Djdk.attach.allowAttachSelf=true"],
      ...["--enable-native-access=ALL-UNNAMED", "--add-modules=jdk.incubator.vector", "-Dconfig=etc/config.properties"],
      ...["-cp", join(installed, "lib", "*"), "io.trino.server.TrinoServer"],
    ],
  });
  const dispatcher = new Agent({ connect: { ca }, pipelining: 0 });
  t.after(async () => {
    await Promise.all([started.stop(), dispatcher.destroy()]);
    rmSync(directory, { recursive: true, force: true });
  });
  const url = `https://127.0.0.1:${port}`;
  const headers = { authorization: `Basic ${btoa(`analyst:${password}`)}` };
  const call = async (to: string, body?: string): Promise<Json> => {
    const sent = body === undefined ? { method: "GET" } : { method: "POST", body };
    return (await (await request(to, { dispatcher, headers, ...sent })).body.json()) as Json;
  };
  const waiting = { withinMs: 280_000, everyMs: 500, hopeless: () => started.ended() };
  await until({ ...waiting, what: "Trino has started" }, async () =>
    at(await call(`${url}/v1/info`), "starting") === false ? true : undefined,
  ).catch(async (cause: unknown) => {
    throw new Error(await tailsOf([started]), { cause });
  });
  const submit = async (sql: string): Promise<string> => {
    // Trino takes a query up only when its client asks for it once more.
    const next = textAt(await call(`${url}/v1/statement`, sql), "nextUri");
    return textAt(await call(next), "id");
  };
  return { url, ca, token: `countersign:${password}`, submit };
}

/** Returns the certificate of its authority. */
function configure(directory: string, installed: string, ports: { httpPort: number; port: number }): string {
  const validity = validAround(new Date());
  const authority = newAuthority("test", validity);
  const leaf = issue(authority, { commonName: "trino", use: "server", ips: ["127.0.0.1"], hosts: [] }, validity);
  const hash = pbkdf2Sync(password, "salt", 1_000, 20, "sha1").toString("hex");
  const queue = { name: "adhoc", softMemoryLimit: "80%", hardConcurrencyLimit: 2, maxQueued: 5_000 };
  const files = {
    "config.properties": [
      ...["coordinator=true", "node-scheduler.include-coordinator=true", "node.environment=test"],
      ...["node.bind-ip=127.0.0.1", "node.internal-address=127.0.0.1", "query.client.timeout=30m"],
      ...[`http-server.http.port=${ports.httpPort}`, `discovery.uri=http://127.0.0.1:${ports.httpPort}`],
      ...["http-server.https.enabled=true", `http-server.https.port=${ports.port}`, "web-ui.enabled=false"],
      ...["http-server.https.keystore.path=etc/tls.pem", "http-server.authentication.type=PASSWORD"],
      `internal-communication.shared-secret=${password}`,
    ],
    "password-authenticator.properties": ["password-authenticator.name=file", "file.password-file=etc/password.db"],
    "password.db": users.map((user) => `${user}:1000:${Buffer.from("salt").toString("hex")}:${hash}`),
    "resource-groups.properties": [
      "resource-groups.configuration-manager=file",
      "resource-groups.config-file=etc/groups.json",
    ],
    "groups.json": [JSON.stringify({ rootGroups: [queue], selectors: [{ group: queue.name }] })],
    "tls.pem": [leaf.keyPem, leaf.certificatePem],
    hosts: [`127.0.0.1 localhost ${hostname()}`],
  };
  for (const folder of ["etc/catalog", "plugin"]) mkdirSync(join(directory, folder), { recursive: true });
  for (const [name, lines] of Object.entries(files))
    writeFileSync(join(directory, "etc", name), `${lines.join("\n")}\n`);
  for (const plugin of ["password-authenticators", "resource-group-managers"])
    symlinkSync(join(installed, "plugin", plugin), join(directory, "plugin", plugin));
  return authority.certificatePem;
}
