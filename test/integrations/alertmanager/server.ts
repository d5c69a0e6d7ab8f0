// Starts Debian's Alertmanager on loopback for one test, with two alerts of which one inhibits the other.

import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { stringify } from "yaml";
import { startProcess, tailsOf } from "../../cluster/component-process.ts";
import { freePorts } from "../../cluster/ports.ts";

const readyWithinMs = 30_000;

const toNobody = { route: { receiver: "nobody" }, receivers: [{ name: "nobody" }] };
const config = `inhibit_rules:
  - { source_matchers: [severity="critical"], target_matchers: [severity="warning"], equal: [service] }
`;

const alerts = [
  {
    labels: { alertname: "HighErrorRate", severity: "critical", service: "checkout" },
    annotations: { summary: "12% of requests fail" },
  },
  { labels: { alertname: "SlowRequests", severity: "warning", service: "checkout" } },
];

/** `ALERTMANAGER` names a program; otherwise the PATH's. Throws with what to install where there is none. */
export function findAlertmanager({ ALERTMANAGER: given = "", PATH = "" }: NodeJS.ProcessEnv): string {
  // Debian's name, and everybody else's.
  const names = ["prometheus-alertmanager", "alertmanager"];
  const files = given === "" ? PATH.split(":").flatMap((folder) => names.map((name) => join(folder, name))) : [given];
  const file = files.find((one) => existsSync(one));
  if (file !== undefined) return file;
  throw new Error(
    "No Alertmanager: the program prometheus-alertmanager is missing. On Debian: apt-get install -y --no-install-recommends prometheus-alertmanager. Elsewhere name its program in ALERTMANAGER.",
  );
}

/** Resolves with its address once it has the alerts. */
export async function startAlertmanager(
  t: { after(work: () => Promise<void>): void },
  routing: object = toNobody,
): Promise<string> {
  const program = findAlertmanager(process.env);
  const directory = mkdtempSync(join(tmpdir(), "countersign-alertmanager-"));
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const file = join(directory, "alertmanager.yml");
  writeFileSync(file, stringify(routing) + config);
  const started = await startProcess({
    name: "alertmanager",
    program,
    logFile: join(directory, "alertmanager.log"),
    environment: { PATH: "/usr/bin:/bin" },
    args: [
      `--config.file=${file}`,
      `--storage.path=${join(directory, "data")}`,
      `--web.listen-address=127.0.0.1:${port}`,
      "--cluster.listen-address=",
    ],
  });
  t.after(async () => {
    await started.stop();
    rmSync(directory, { recursive: true, force: true });
  });
  const until = Date.now() + readyWithinMs;
  while (!(await hasAlerts(url))) {
    if (started.ended() !== undefined || Date.now() > until)
      throw new Error(`Alertmanager did not start:\n${await tailsOf([started])}`);
    await pause(100);
  }
  return url;
}

/** What inhibits is known only once it was looked at. */
async function hasAlerts(url: string): Promise<boolean> {
  const headers = { "content-type": "application/json" };
  try {
    await fetch(`${url}/api/v2/alerts`, { method: "POST", headers, body: JSON.stringify(alerts) });
    const answer = await fetch(`${url}/api/v2/alerts`);
    return (await answer.text()).includes('"suppressed"');
  } catch {
    return false;
  }
}
