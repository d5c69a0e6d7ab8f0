// Exercises the bot's lazily loaded modules and worker threads, and prints the results for bundle.test.ts.

import { randomBytes } from "node:crypto";
import { makeMetrics } from "../../src/app/metrics/registry.ts";
import { listenForOperations } from "../../src/app/operations/listen.ts";
import { openTracing } from "../../src/app/tracing/open.ts";
import { readVersion } from "../../src/app/version.ts";
import { readExpression } from "../../src/approvals/cel/expression.ts";
import { hashRecord } from "../../src/audit/chain.ts";
import { backUpInThread } from "../../src/cli/backup/in-thread.ts";
import { databaseConfig } from "../../src/config/sections/database.ts";
import { checkShape } from "../../src/config/validate.ts";
import { compileCron } from "../../src/core/cron/wall-clock.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { momentText } from "../../src/core/time/zone.ts";
import { personRate } from "../../src/dispatch/rate.ts";
import { azureTokens, eksTokens, googleTokens } from "../../src/integrations/cloud/index.ts";
import { readCalendar } from "../../src/integrations/ical/read.ts";
import { openJq } from "../../src/integrations/jq/open.ts";
import { openPictures } from "../../src/integrations/pictures/open.ts";
import { sqlParser } from "../../src/integrations/postgres/statements/index.ts";
import { addMatcher } from "../../src/integrations/prometheus/add-matcher.ts";
import { findCredentials } from "../../src/integrations/secretlint/find.ts";
import { openManifests } from "../../src/integrations/yaml/manifests.ts";
import { openStore } from "../../src/store/open.ts";
import { keepOnLoopback } from "../support/only-loopback.ts";
import { misshapen, misspelt } from "./misshapen.ts";

const [directory = ""] = process.argv.slice(2);
const silent = { debug() {}, info() {}, warn() {}, error() {} };
const store = await openStore({ directory, clock: systemClock, random: randomBytes, log: silent, seal: hashRecord });
await store.transact((tx) => tx.settings.set("halted", true));
const config = { dataDirectory: directory, database: databaseConfig(undefined), audit: { checkpoints: directory } };
const order = { config, databaseUrl: null, directory, keep: 1, now: 0 };
const backup = await backUpInThread(order, new AbortController().signal).catch(String);
const manifests = openManifests();
const read = await manifests.read("apiVersion: v1\nkind: ConfigMap\nmetadata: { name: one }\n");
const calendar = [
  ...["BEGIN:VCALENDAR", "VERSION:2.0", "BEGIN:VEVENT", "UID:1", "SUMMARY:Ana"],
  ...["DTSTART:20260105T080000Z", "DTEND:20260105T090000Z", "END:VEVENT", "END:VCALENDAR"],
];
const [from, until] = [Date.UTC(2026, 0, 1), Date.UTC(2026, 1, 1)];
const shifts = await readCalendar(calendar.join("\r\n"), { from, until });
const found = await findCredentials(`ghp_${"a1B2".repeat(9)}`);
const listener = await listenForOperations({ host: "127.0.0.1", port: 0, answers: {}, log: silent });
const health = await fetch(`http://127.0.0.1:${listener.port}/healthz`);
const metrics = makeMetrics();
const traces = { endpoint: "http://127.0.0.1:9/", percent: 100, headers: null, version: "0", instance: "one" };
const tracing = await openTracing({ ...traces, log: silent });
const pictures = openPictures(systemClock);
const series = [{ name: "checkout", points: [from, until].map((at) => [at, 0.5] as const) }];
const span = { fromMs: from, untilMs: until, zone: "UTC" };
const png = await pictures.draw({ ...span, title: "Errors", unit: "share", series, moments: [], bounds: [] });
const expression = readExpression('"checkout".matches("^check")');
const rate = personRate("calls", 1);
const limited = [await rate.take("ana"), await rate.take("ana")];
keepOnLoopback();
const cloudTokens = [
  eksTokens({ cluster: "one", region: "eu-central-1", roleArn: "arn:aws:iam::111122223333:role/assumed" }, systemClock),
  googleTokens({ scopes: ["any"] }, systemClock),
  azureTokens({ scope: "any/.default" }, systemClock),
];
process.stdout.write(
  JSON.stringify({
    version: readVersion(),
    configuration: checkShape(misshapen),
    misspelt: checkShape(misspelt).problems.map(({ path }) => path.join(".")),
    stored: await store.settings.get("halted"),
    refusesBackup: backup.includes("is inside the data directory"),
    kinds: isRefusal(read) ? read.message : read.map(({ content }) => content.kind),
    shifts: shifts.kind === "read" ? shifts.occurrences.length : shifts.why,
    credentials: found.map(({ kind }) => kind),
    expression: expression.kind === "expression" ? expression.expression.evaluate({}) : expression.message,
    firstRun: compileCron("30 1 * * *")(from),
    localTime: momentText(from, "Asia/Tokyo"),
    narrowed: addMatcher("up", 'c="x"'),
    limited: limited.map((refusal) => refusal?.code ?? null),
    health: health.status,
    metrics: (await metrics.text()).includes("process_cpu_seconds_total"),
    picture: Buffer.from(png).toString("latin1", 1, 4),
    query: await sqlParser.withoutValues("SELECT 1"),
    jq: await openJq()({ input: "a: b25l", program: "[.a | @base64d]", flags: ["-c"], reads: "yaml", prints: "yaml" }),
    clouds: await Promise.all(cloudTokens.map((source) => source.get())),
    traced: await tracing.within({ name: "command", request: null }, async () => true),
  }),
);
await pictures.close();
await listener.close();
await tracing.close();
metrics.close();
await manifests.close();
await store.close();
