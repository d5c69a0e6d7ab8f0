// Fetches Keycloak from Maven Central and prepares it, once for a machine, so that each test only has to start it.
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { installOnce, unpackFromMaven } from "./java.ts";

const run = promisify(execFile);
const version = "26.5.6";
const sha256 = "fa3dd5df90b9ac006712c2f0991be4e8a6cb30ac538e0439ce2f45fc40f4c692";

export const admin = { username: "admin", password: "only-for-tests" } as const;

/** No `KC_*`, `JAVA_TOOL_OPTIONS` or proxy of the machine reaches Keycloak. */
export const environment: NodeJS.ProcessEnv = { PATH: process.env.PATH, KC_ADMIN_PASSWORD: admin.password };

/** What `bin/kc.sh` passes. The script itself would leave Java running when it is killed. `home` gets the data. */
export function javaArgs(installed: string, home: string): readonly string[] {
  return [
    // It starts faster so, and no test runs long enough for more.
    ...["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms384m", "-Xmx512m"],
    ...["-XX:MetaspaceSize=192m", "-XX:-UsePerfData"],
    ...["util", "util.concurrent", "security"].map((name) => `--add-opens=java.base/java.${name}=ALL-UNNAMED`),
    // Names are looked up in this file alone, so no name server is asked.
    `-Djdk.net.hosts.file=${join(installed, "hosts")}`,
    ...["-Djava.net.preferIPv4Stack=true", "-Dvertx.disableDnsResolver=true"],
    "-Djava.util.concurrent.ForkJoinPool.common.threadFactory=io.quarkus.bootstrap.forkjoin.QuarkusForkJoinWorkerThreadFactory",
    "-Djava.util.logging.manager=org.jboss.logmanager.LogManager",
    ...["-Dfile.encoding=UTF-8", "-Duser.language=en", "-Duser.country=US", "-Dpicocli.disable.closures=true"],
    ...[`-Dkc.home.dir=${home}`, `-Djboss.server.config.dir=${join(installed, "conf")}`],
    ...["-cp", join(installed, "lib", "quarkus-run.jar"), "io.quarkus.bootstrap.runner.QuarkusEntryPoint"],
  ];
}

/** The folder of a Keycloak that is built, and whose `data/h2` has the tables and the admin already. */
export const installKeycloak = (): Promise<string> =>
  installOnce(`keycloak/${version}-${sha256.slice(0, 12)}`, async (scratch) => {
    const home = await unpackFromMaven(scratch, `org.keycloak:keycloak-quarkus-dist:${version}`, sha256);
    await prepare(home);
    return home;
  });

async function prepare(home: string): Promise<void> {
  writeFileSync(join(home, "hosts"), `127.0.0.1 localhost ${hostname()}\n`);
  // `cache=local` switches off the search for other nodes. Without health and metrics there is no management port.
  const keycloak = (...args: readonly string[]): Promise<unknown> =>
    run("java", [...javaArgs(home, home), ...args], { env: { ...environment, KC_CACHE: "local" } });
  await keycloak("build", "--db=dev-file", "--health-enabled=false", "--metrics-enabled=false");
  const user = ["--username", admin.username, "--password:env", "KC_ADMIN_PASSWORD"];
  await keycloak("bootstrap-admin", "user", "--optimized", "--no-prompt", ...user);
}
