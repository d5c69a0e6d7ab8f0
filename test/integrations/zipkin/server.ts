// Starts a real Zipkin from Maven Central on loopback for one test, with the sample shop's traces.
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { sampleTraces } from "../../../demo/fakes/system/sample-traces.ts";
import { zipkinSpan } from "../../../demo/fakes/zipkin/fake.ts";
import { cacheRoot } from "../../cluster/build.ts";
import { startProcess } from "../../cluster/component-process.ts";
import { freePorts } from "../../cluster/ports.ts";
import { until } from "../../cluster/until.ts";

const version = "3.6.1";

/** Fetched once. */
async function jar(): Promise<string> {
  const directory = join(cacheRoot(process.env), "zipkin");
  const file = join(directory, `zipkin-server-${version}-exec.jar`);
  if (existsSync(file)) return file;
  const artifact = `-Dartifact=io.zipkin:zipkin-server:${version}:jar:exec`;
  await promisify(execFile)("mvn", ["-q", "-B", "dependency:copy", artifact, `-DoutputDirectory=${directory}`]).catch(
    (cause: unknown) => {
      const remedy = "On Debian: apt-get install -y --no-install-recommends maven openjdk-17-jre-headless.";
      throw new Error(`Zipkin ${version} can't be fetched. It takes Maven and Java 17 or newer. ${remedy}`, { cause });
    },
  );
  return file;
}

/** Resolves with its address once it has the traces of the last `minutes`. */
export async function startZipkin(
  t: { after(work: () => Promise<void>): void },
  { untilMs, minutes }: { readonly untilMs: number; readonly minutes: number },
): Promise<string> {
  const file = await jar();
  const directory = mkdtempSync(join(tmpdir(), "countersign-zipkin-"));
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const listening = { ip: "127.0.0.1", port, "protocols[0]": "http" };
  const started = await startProcess({
    name: "zipkin",
    program: "java",
    logFile: join(directory, "zipkin.log"),
    environment: process.env,
    directory,
    args: [
      // It starts faster so, and no test runs long enough for more.
      ...["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-jar", file],
      ...Object.entries(listening).map(([name, value]) => `--armeria.ports[0].${name}=${value}`),
    ],
  });
  t.after(async () => {
    await started.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  const waiting = { withinMs: 180_000, hopeless: () => started.ended() };
  await until({ ...waiting, what: "Zipkin answers" }, async () => (await fetch(`${url}/health`)).ok || undefined);
  const traces = sampleTraces({ fromMs: untilMs - minutes * 60_000, untilMs });
  const body = JSON.stringify(traces.flat().map(zipkinSpan));
  await fetch(`${url}/api/v2/spans`, { method: "POST", headers: { "content-type": "application/json" }, body });
  await until({ ...waiting, what: "Zipkin has the traces" }, async () => {
    const found = await fetch(`${url}/api/v2/traces?limit=999&lookback=${minutes * 60_000}&endTs=${untilMs}`);
    return ((await found.json()) as readonly unknown[]).length === traces.length || undefined;
  });
  return url;
}
