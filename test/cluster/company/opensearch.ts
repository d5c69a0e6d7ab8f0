// Starts a real OpenSearch on loopback, and fills it with log lines as the usual shippers write them.
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { Agent, request } from "undici";
import { type Index, mappingsOf } from "../../../demo/fakes/elasticsearch/fake-index.ts";
import { type Json, listAt, textAt } from "../../../src/core/json/json.ts";
import { findJava } from "../../support/java.ts";
import { startProcess, tailsOf } from "../component-process.ts";
import { freePorts } from "../ports.ts";
import { until } from "../until.ts";
import { installOpenSearch } from "./opensearch-install.ts";

export interface OpenSearch {
  readonly url: string;
  /** Throws unless it succeeds. A string is sent as it is. */
  call(method: "GET" | "POST" | "PUT" | "DELETE", path: string, body?: unknown): Promise<Json>;
  /** Creates the indexes and data streams, and resolves once their documents can be found. */
  add(indexes: readonly Index[]): Promise<void>;
}

const dispatcher = new Agent({ pipelining: 0 });
const nobody = "65534";

export async function startOpenSearch(t: { after(work: () => Promise<void>): void }): Promise<OpenSearch> {
  const [java, installed] = [findJava("OpenSearch", 21), await installOpenSearch()];
  // It refuses to run as root, and another user may not be able to read the cache.
  const home = mkdtempSync(join(tmpdir(), "countersign-opensearch-"));
  cpSync(installed, home, { recursive: true });
  for (const name of ["plugins", "tmp", "logs"]) mkdirSync(join(home, name), { recursive: true });
  writeFileSync(join(home, "hosts"), `127.0.0.1 localhost ${hostname()}\n`);
  const isRoot = process.getuid?.() === 0;
  if (isRoot) execFileSync("chown", ["-R", `${nobody}:${nobody}`, home]);
  const [port = 0, transport = 0] = await freePorts(2);
  const args = [...javaArgs(home), ...settings(port, transport)];
  const started = await startProcess({
    name: "opensearch",
    program: isRoot ? "setpriv" : java,
    args: isRoot ? [`--reuid=${nobody}`, `--regid=${nobody}`, "--clear-groups", java, ...args] : args,
    logFile: join(home, "opensearch.log"),
    environment: { PATH: "/usr/bin:/bin" },
    directory: home,
  });
  t.after(async () => {
    await started.stop();
    rmSync(home, { recursive: true, force: true });
  });
  const server = openSearchAt(`http://127.0.0.1:${port}`);
  const waiting = { what: "OpenSearch answers", withinMs: 400_000, everyMs: 500, hopeless: () => started.ended() };
  await until(waiting, () => server.call("GET", "/_cluster/health?wait_for_status=green")).catch(
    async (cause: unknown) => {
      throw new Error(await tailsOf([started]), { cause });
    },
  );
  return server;
}

/** What `bin/opensearch` passes. The script itself starts Java three more times. */
function javaArgs(home: string): readonly string[] {
  return [
    ...["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms512m", "-Xmx512m", "-XX:-UsePerfData"],
    // Names are looked up in this file alone, so no name server is asked.
    ...[`-Djdk.net.hosts.file=${join(home, "hosts")}`, "-Djava.net.preferIPv4Stack=true"],
    ...["-javaagent:agent/opensearch-agent.jar", "--enable-native-access=ALL-UNNAMED"],
    ...["-Dfile.encoding=UTF-8", "-Dlog4j2.disable.jmx=true", "-Dio.netty.noUnsafe=true"],
    ...[`-Djava.io.tmpdir=${join(home, "tmp")}`, "-Dopensearch.distribution.type=tar"],
    ...[`-Dopensearch.path.home=${home}`, `-Dopensearch.path.conf=${join(home, "config")}`],
    ...["-cp", join(home, "lib", "*"), "org.opensearch.bootstrap.OpenSearch"],
  ];
}

const settings = (port: number, transport: number): readonly string[] => [
  ...["-Ediscovery.type=single-node", "-Enetwork.host=127.0.0.1"],
  ...[`-Ehttp.port=${port}`, `-Etransport.port=${transport}`],
  "-Ecluster.routing.allocation.disk.threshold_enabled=false",
  // Its clock for timeouts otherwise moves in steps of 200 ms.
  "-Ethread_pool.estimated_time_interval=0",
];

function openSearchAt(url: string): OpenSearch {
  const call: OpenSearch["call"] = async (method, path, body) => {
    const answer = await request(`${url}${path}`, {
      method,
      headers: { "content-type": "application/json" },
      body: body === undefined ? null : typeof body === "string" ? body : JSON.stringify(body),
      dispatcher,
    });
    const text = await answer.body.text();
    if (answer.statusCode >= 300) throw new Error(`${method} ${path}: it answered ${answer.statusCode}: ${text}`);
    return JSON.parse(text) as Json;
  };
  const add = async (index: Index): Promise<void> => {
    const { name, documents } = index;
    const template = { settings: { number_of_replicas: 0 }, mappings: mappingsOf(index) };
    if (index.isDataStream === true)
      await call("PUT", `/_index_template/${name}`, {
        index_patterns: [name],
        priority: 500,
        data_stream: {},
        template,
      });
    else await call("PUT", `/${name}`, template);
    if (documents.length === 0) return;
    const lines = documents.map((one) => `{"create":{}}\n${JSON.stringify(one)}\n`);
    const items = listAt(await call("POST", `/${name}/_bulk?refresh=true`, lines.join("")), "items");
    const why = items.map((item) => textAt(item, "create", "error", "reason")).find((one) => one !== "");
    if (why !== undefined) throw new Error(`${name} refuses a document: ${why}`);
  };
  return { url, call, add: async (indexes) => void (await Promise.all(indexes.map(add))) };
}
