// Tests exporting new audit records to S3 with signed requests, syslog over TLS and an OTLP collector.
import assert from "node:assert/strict";
import { hash, randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { createServer as createTlsServer } from "node:tls";
import { hashRecord } from "../../src/audit/chain.ts";
import { exportToSink } from "../../src/cli/audit-export-to.ts";
import { plainEvent } from "../../src/dispatch/audit-events.ts";
import { prunedLineAt } from "../audit/pruned-logs.ts";
import { issue, newAuthority, validAround } from "../cluster/certificates.ts";
import { startFakeClouds } from "../support/fake-clouds.ts";
import { startS3 } from "../support/fake-s3.ts";
import { logWithLongEntries } from "./long-entries.ts";

function logOf(count: number, start = Date.UTC(2026, 0, 1)): readonly string[] {
  const lines: string[] = [];
  let head = { size: 0, hash: "" };
  for (let seq = 0; seq < count; seq += 1) {
    const event = plainEvent("post.altered", { actor: null, details: { how: `edited "]\\ ${seq} ü\u2028` } });
    const { record, line } = hashRecord(event, head, start + seq);
    lines.push(line);
    head = { size: seq + 1, hash: record.hash };
  }
  return lines;
}

function bed(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), "countersign-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const ca = join(directory, "ca.pem");
  const state = join(directory, "state.json");
  const send = (to: string, lines: readonly string[], env: NodeJS.ProcessEnv = {}) =>
    exportToSink(["--to", to, "--state", state, "--ca", ca], () => lines, env);
  return { ca, state, send };
}

function certified() {
  const validity = validAround(new Date());
  const authority = newAuthority("test", validity);
  const leaf = issue(authority, { commonName: "stand-in", use: "server", ips: ["127.0.0.1"] }, validity);
  return { ca: authority.certificatePem, tls: { key: leaf.keyPem, cert: leaf.certificatePem } };
}

const portOf = (server: { address(): unknown }): number => (server.address() as AddressInfo).port;

test("S3 gets every record once, in objects that are in order, and goes on where it was cut off", async (t) => {
  const { ca, state, send } = bed(t);
  const secret = randomBytes(12).toString("hex");
  const s3 = await startS3({ AKIDTEST: secret });
  t.after(() => s3.stop());
  writeFileSync(ca, s3.ca);
  const env = {
    AWS_REGION: "eu-central-1",
    AWS_ACCESS_KEY_ID: "AKIDTEST",
    AWS_SECRET_ACCESS_KEY: secret,
    AWS_ENDPOINT_URL_S3: s3.url,
  };
  const to = "s3://records/prod/audit";
  const log = logOf(1_203);
  assert.equal(await send(to, log.slice(0, 700), env), "700 entries sent to bucket records.\n");
  s3.busyFor(1);
  await assert.rejects(send(to, log, env), /answered 503 \(SlowDown\)/);
  assert.partialDeepStrictEqual(JSON.parse(readFileSync(state, "utf8")), { to, last: 699 });
  assert.equal(await send(to, log, env), "503 entries sent to bucket records.\n");
  assert.equal(await send(to, log, env), "No new entries since 1202.\n");
  assert.deepEqual([...s3.objects.keys()].sort(), [
    "/records/prod/audit/000000000000-000000000499.jsonl",
    "/records/prod/audit/000000000500-000000000699.jsonl",
    "/records/prod/audit/000000000700-000000001199.jsonl",
    "/records/prod/audit/000000001200-000000001202.jsonl",
  ]);
  const whole = [...s3.objects].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, text]) => text);
  assert.equal(whole.join(""), log.map((line) => `${line}\n`).join(""), "byte for byte");
});

test("an object's key begins with the prefix as it was typed", async (t) => {
  const { ca, state, send } = bed(t);
  const s3 = await startS3({ AKIDTEST: "right" });
  t.after(() => s3.stop());
  writeFileSync(ca, s3.ca);
  const env = {
    AWS_REGION: "x",
    AWS_ACCESS_KEY_ID: "AKIDTEST",
    AWS_SECRET_ACCESS_KEY: "right",
    AWS_ENDPOINT_URL_S3: s3.url,
  };
  for (const prefix of [
    "audit log",
    "100%",
    "a%20b",
    "%2e%2e",
    "a+b",
    "no#1",
    "why?x=1",
    "prüfung/監査",
    "a\\b",
    "a//b",
  ]) {
    rmSync(state, { force: true });
    await send(`s3://records/${prefix}/`, logOf(1), env);
    assert.equal([...s3.objects.keys()].at(-1), `/records/${prefix}/000000000000-000000000000.jsonl`);
  }
  rmSync(state);
  await assert.rejects(send("s3://records/../other", logOf(1), env), /has \. or \.\. as a part/);
});

test("S3 takes the credentials of the pod's role", async (t) => {
  const { ca, send } = bed(t);
  const aws = await startFakeClouds(t);
  const s3 = await startS3({ ASIAAUDIT: "secret-of-audit" });
  t.after(() => s3.stop());
  writeFileSync(ca, s3.ca);
  const env = { ...process.env, ...aws.irsa("audit"), AWS_REGION: "eu-central-1", AWS_ENDPOINT_URL_S3: s3.url };
  assert.equal(await send("s3://records/audit(eu)", logOf(2), env), "2 entries sent to bucket records.\n");
  assert.deepEqual([...s3.objects.keys()], ["/records/audit(eu)/000000000000-000000000001.jsonl"]);
});

test("S3 takes nothing by a wrong secret, and what is said holds none", async (t) => {
  const { ca, send } = bed(t);
  const s3 = await startS3({ AKIDTEST: "right" });
  t.after(() => s3.stop());
  writeFileSync(ca, s3.ca);
  const env = {
    AWS_REGION: "x",
    AWS_ACCESS_KEY_ID: "AKIDTEST",
    AWS_SECRET_ACCESS_KEY: "wrong-secret",
    AWS_ENDPOINT_URL_S3: s3.url,
  };
  await assert.rejects(send("s3://records/a", logOf(1), env), (error: Error) => {
    assert.match(error.message, /403 \(SignatureDoesNotMatch\)/);
    assert.doesNotMatch(error.message, /wrong-secret/);
    return true;
  });
  assert.equal(s3.objects.size, 0);
  await assert.rejects(send("s3://records/a", logOf(1), {}), /AWS_REGION is not set/);
});

/** Octet counting, RFC 6587 3.4.1. */
function messagesIn(stream: Buffer): readonly string[] {
  const messages: string[] = [];
  for (let at = 0; at < stream.length;) {
    const space = stream.indexOf(32, at);
    const length = Number(stream.subarray(at, space).toString());
    messages.push(stream.subarray(space + 1, space + 1 + length).toString("utf8"));
    at = space + 1 + length;
  }
  return messages;
}

test("syslog gets RFC 5424 messages over TLS, each with the record's very line", async (t) => {
  const { ca, send } = bed(t);
  const made = certified();
  const chunks: Buffer[] = [];
  const server = createTlsServer(made.tls, (socket) => {
    socket.on("data", (chunk) => chunks.push(chunk));
    socket.on("end", () => socket.end());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  writeFileSync(ca, made.ca);
  const whole = logOf(4);
  const log = whole.with(3, prunedLineAt(whole, 3));
  const to = `syslog+tls://127.0.0.1:${portOf(server)}`;
  assert.equal(await send(to, log), `4 entries sent to syslog at 127.0.0.1:${portOf(server)}.\n`);
  const messages = messagesIn(Buffer.concat(chunks));
  assert.equal(messages.length, 4);
  // Pruned before it was sent: what is left of it goes, without a time.
  const [, last] =
    /^<109>1 - [!-~]+ countersign - pruned \[countersign@32473 seq="3"\] \uFEFF(.*)$/s.exec(messages[3] ?? "") ?? [];
  assert.equal(last, log[3]);
  messages.slice(0, 3).forEach((message, seq) => {
    const pattern =
      /^<109>1 2026-01-01T00:00:00\.00\dZ [!-~]+ countersign - post\.altered \[countersign@32473 seq="(\d)" outcome="ok"\] \uFEFF(.*)$/s;
    const [, told, line] = pattern.exec(message) ?? [];
    assert.deepEqual([told, line], [String(seq), log[seq]]);
  });
});

test("a syslog server of another authority gets nothing", async (t) => {
  const { ca, state, send } = bed(t);
  const server = createTlsServer(certified().tls, () => undefined);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  writeFileSync(ca, certified().ca);
  await assert.rejects(send(`syslog+tls://127.0.0.1:${portOf(server)}`, logOf(1)));
  assert.throws(() => readFileSync(state), /ENOENT/);
});

test("an OTLP collector gets log records; what it rejects is written down and never sent again", async (t) => {
  const { ca, state, send } = bed(t);
  const made = certified();
  const came: { resourceLogs: { scopeLogs: { logRecords: { body: { stringValue: string } }[] }[] }[] }[] = [];
  let rejected = 0;
  const server = createServer(made.tls, async (request, response) => {
    came.push((await json(request)) as (typeof came)[number]);
    response.writeHead(200, { "content-type": "application/json" });
    const partialSuccess = { rejectedLogRecords: String(rejected), errorMessage: "too old\n" };
    response.end(JSON.stringify(rejected === 0 ? {} : { partialSuccess }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  writeFileSync(ca, made.ca);
  const whole = logOf(2);
  const log = [prunedLineAt(whole, 0), ...whole.slice(1)];
  const to = `otlp+https://127.0.0.1:${portOf(server)}/v1/logs`;
  rejected = 1;
  const title = `the collector at 127.0.0.1:${portOf(server)}`;
  assert.equal(
    await send(to, log),
    `2 entries sent to ${title}.\nIt rejected 1 of the entries 0 to 1: "too old\\n". They are not sent again.\n`,
  );
  const refused = [{ first: 0, last: 1, count: 1, why: "too old\n" }];
  assert.partialDeepStrictEqual(JSON.parse(readFileSync(state, "utf8")), { to, last: 1, refused });
  assert.equal(await send(to, log), "No new entries since 1.\n");
  const strictly = exportToSink(["--to", to, "--state", state, "--fail-if-rejected"], () => log, {});
  await assert.rejects(strictly, /It rejected 1 of the entries 0 to 1/);
  assert.equal(came.length, 1);
  const bodies = came
    .at(-1)
    ?.resourceLogs.flatMap(({ scopeLogs }) =>
      scopeLogs.flatMap(({ logRecords }) => logRecords.map(({ body }) => body.stringValue)),
    );
  assert.deepEqual(bodies, log);
});

test("a gap, another log, another destination and another form are refused before anything is sent", async (t) => {
  const { ca, state, send } = bed(t);
  writeFileSync(ca, certified().ca);
  const log = logOf(4);
  const to = "syslog+tcp://127.0.0.1:1";
  const env = { AWS_REGION: "x", AWS_ACCESS_KEY_ID: "a", AWS_SECRET_ACCESS_KEY: "b" };
  await assert.rejects(
    send("s3://b/p", [...log.slice(0, 1), ...log.slice(2)], env),
    /entry 1 of the audit log is missing/,
  );
  await assert.rejects(send("s3://b/p", ["{}"], env), /entry 0 of the audit log is missing/);
  writeFileSync(state, JSON.stringify({ to: "s3://b/p", last: 9 }));
  await assert.rejects(send("s3://b/p", log, env), /10 entries were sent already, but the log holds 4/);
  await assert.rejects(send(to, log), /belongs to s3:\/\/b\/p, not to syslog\+tcp/);
  rmSync(state);
  await assert.rejects(send("ftp://somewhere", log), /“ftp:\/\/somewhere” is not supported\. Use s3:/);
});

/** A syslog server that resets its first `resets` connections in the middle. */
async function startSyslog(t: TestContext, resets = 0) {
  const chunks: Buffer[] = [];
  let connections = 0;
  const server = createTcpServer((socket) => {
    connections += 1;
    if (connections <= resets) socket.once("data", () => socket.resetAndDestroy());
    else socket.on("data", (chunk: Buffer) => chunks.push(chunk));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  const messages = () => messagesIn(Buffer.concat(chunks));
  return { to: `syslog+tcp://127.0.0.1:${portOf(server)}`, messages, count: () => messages().length };
}

for (const [maxBytes, env] of [
  [2_048, {}],
  [8_096, { COUNTERSIGN_SYSLOG_MAX_BYTES: "8096" }],
] as const)
  test(`no syslog message has more than ${maxBytes} bytes, and the parts of a longer entry give its line`, async (t) => {
    const { ca, send } = bed(t);
    writeFileSync(ca, "");
    const [{ to, messages }, log] = [await startSyslog(t), logWithLongEntries()];
    await send(to, log, env);
    const longest = Math.max(...messages().map((message) => Buffer.byteLength(message)));
    assert.ok(longest <= maxBytes && longest > maxBytes - 20, String(longest));

    const bodies = messages().map((message) => message.slice(message.indexOf("\uFEFF") + 1));
    for (const [seq, line] of log.entries()) {
      if (bodies.includes(line)) continue;
      const parts = bodies.filter((body) => body.startsWith(`{"seq":${seq},"part"`)).map((body) => JSON.parse(body));
      assert.equal(parts.map(({ text }) => text).join(""), line);
      for (const [index, part] of parts.entries())
        assert.partialDeepStrictEqual(part, { part: index + 1, parts: parts.length, sha256: hash("sha256", line) });
    }
    await assert.rejects(send(to, log, { COUNTERSIGN_SYSLOG_MAX_BYTES: "8k" }), /“8k”.*in bytes/);
  });

test("what a syslog server broke off is sent again", async (t) => {
  const { ca, send } = bed(t);
  writeFileSync(ca, "");
  const { to, count } = await startSyslog(t, 1);
  await assert.rejects(send(to, logOf(3)), /ECONNRESET|ENOTCONN|EPIPE/);
  assert.match(await send(to, logOf(3)), /^3 entries sent/);
  assert.equal(count(), 3);
});

/** A syslog server that reads all and closes no connection, but resets the one with that number. Each wait for it ends at once. */
async function startSilentSyslog(t: TestContext, resetAt = 0) {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const connections: Buffer[][] = [];
  const server = createTcpServer({ allowHalfOpen: true }, (socket) => {
    const chunks: Buffer[] = [];
    t.after(() => socket.destroy());
    if (connections.push(chunks) === resetAt) return void socket.once("data", () => socket.resetAndDestroy());
    socket.on("data", (chunk: Buffer) => chunks.push(chunk));
    socket.on("end", () => t.mock.timers.tick(10_000));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  const counts = () => connections.map((chunks) => messagesIn(Buffer.concat(chunks)).length);
  return { to: `syslog+tcp://127.0.0.1:${portOf(server)}`, counts };
}

test("a syslog server that never closes gets each entry once, is not awaited for each batch, and is said to confirm nothing", async (t) => {
  const { ca, send } = bed(t);
  writeFileSync(ca, "");
  const { to, counts } = await startSilentSyslog(t);
  const log = logOf(2_000);
  assert.match(await send(to, log), /^2000 entries sent to .*\nIt did not confirm any of them/);
  assert.equal(await send(to, log), "No new entries since 1999.\n");
  assert.deepEqual(counts(), [500, 1_500]);
});

test("a syslog server that never closes gets again all that was on a connection that it broke off", async (t) => {
  const { ca, send } = bed(t);
  writeFileSync(ca, "");
  const { to, counts } = await startSilentSyslog(t, 2);
  const log = logOf(1_600);
  await assert.rejects(send(to, log), /ECONNRESET|ENOTCONN|EPIPE/);
  assert.match(await send(to, log), /^1100 entries sent/);
  assert.deepEqual(counts(), [500, 0, 500, 600]);
});

test("it goes on from a pruned entry and from an old state file, but not in a restored log that has grown again", async (t) => {
  const { ca, state, send } = bed(t);
  writeFileSync(ca, "");
  const { to, count } = await startSyslog(t);
  const log = logOf(6);
  writeFileSync(state, JSON.stringify({ to, last: 1 }));
  assert.match(await send(to, log.slice(1, 4)), /^2 entries sent/);

  await assert.rejects(
    send(to, logOf(6, 0)),
    /entry 3 .* not the one that was sent.* --state FILE.* auditExport\.generation/,
  );
  await assert.rejects(send(to, []), /4 entries were sent already, but the log holds fewer/);
  await assert.rejects(send(to, log.slice(4)), /entry 3 of the audit log is missing/);
  assert.match(await send(to, [prunedLineAt(log, 3), ...log.slice(4)]), /^2 entries sent/);
  assert.equal(count(), 4);
});

test("headers in another form are refused without their credential", async (t) => {
  const { ca, send } = bed(t);
  writeFileSync(ca, "");
  const env = { OTEL_EXPORTER_OTLP_HEADERS: "Authorization: Basic aHVudGVyMg==" };
  const message = "the OTLP headers are not name=value with commas between";
  await assert.rejects(send("otlp+https://127.0.0.1:1/v1/logs", logOf(1), env), { message });
});
