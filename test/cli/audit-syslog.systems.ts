// Exports long entries to Debian's rsyslog with its default size and file format, and joins them as the manual says.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { exportToSink } from "../../src/cli/audit-export-to.ts";
import { freePort } from "../cluster/ports.ts";
import { until } from "../cluster/until.ts";
import { commandsUnder } from "../docs/shell-commands.ts";
import { temporaryDirectory } from "../store/samples.ts";
import { logWithLongEntries } from "./long-entries.ts";

test("rsyslog cuts no entry, and the manual's command gives the log back, also after a second delivery", async (t) => {
  const [cwd, port, log] = [temporaryDirectory(t), await freePort(), logWithLongEntries()];
  const [settings, file] = [join(cwd, "rsyslog.conf"), join(cwd, "syslog")];
  writeFileSync(
    settings,
    `module(load="imtcp")\ninput(type="imtcp" address="127.0.0.1" port="${port}")\naction(type="omfile" file="${file}")\n`,
  );
  const server = spawn("/usr/sbin/rsyslogd", ["-n", "-iNONE", "-f", settings], { stdio: "inherit" });
  t.after(() => server.kill());
  await once(server, "spawn");

  const send = (state: string, lines: readonly string[]) =>
    exportToSink(["--to", `syslog+tcp://127.0.0.1:${port}`, "--state", join(cwd, state)], () => lines, {});
  await until({ what: "rsyslog", withinMs: 30_000 }, () => send("first.json", log.slice(0, -1)));
  assert.match(await send("second.json", log), /^202 entries sent/);
  const isLastPart = /"seq":201,"part":(\d+),"parts":\1,.*\n/;
  await until(
    { what: "the last part", withinMs: 30_000 },
    async () => isLastPart.exec(readFileSync(file, "utf8"))?.[0],
  );

  const [command = ""] = commandsUnder("docs/operate/audit-export.md", "Long entries in syslog");
  execFileSync("sh", ["-ec", command.replace("/var/log/syslog", file)], { cwd });
  assert.deepEqual(readFileSync(join(cwd, "log.jsonl"), "utf8").trimEnd().split("\n"), log);
});
