// Tests the bot's HTTP clients behind the real tinyproxy: outside systems, sign-in, exporters, the CLI and doctor.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { type TestContext, test } from "node:test";
import { createServer as createTlsServer } from "node:tls";
import { openTracing } from "../../../src/app/tracing/open.ts";
import { callBot } from "../../../src/cli/agent/bot-client.ts";
import { type CallOptions, call } from "../../../src/integrations/https/get.ts";
import { JsonApi } from "../../../src/integrations/https/json.ts";
import { providerFetch } from "../../../src/integrations/oidc/call.ts";
import { validateSettings } from "../../../src/integrations/oidc/settings.ts";
import { exportLogs } from "../../../src/integrations/otlp-logs/export.ts";
import { runCli } from "../../cli/capture.ts";
import { configText } from "../../cli/config.ts";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";
import { freePorts } from "../../cluster/ports.ts";
import { useNames } from "../../support/names.ts";
import { recordingLog } from "../../support/slack-harness.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { behindProxy, startTinyproxy, type TinyproxyOptions, useProxyVariables } from "../../support/tinyproxy.ts";
import { startTlsApi } from "../../support/tls-api.ts";

const login = { user: "bot", password: "pr0xy-s3cret" };
const how = { method: "POST", headers: {}, maxBytes: 1_000, timeoutMs: 7_000, privateAddresses: true } as const;

async function behind(t: TestContext, options: TinyproxyOptions = { login }) {
  useNames(t, { "inside.test": ["127.0.0.1"], "slow.test": "silent" });
  const proxy = await startTinyproxy(t, options);
  useProxyVariables(t, proxy.env);
  const api = await startTlsApi(() => ({ status: 200, body: {} }), ["shop.test", "inside.test", "slow.test"]);
  t.after(() => api.stop());
  const { port } = new URL(api.url);
  const post = (name: string, more: Partial<CallOptions> = {}) =>
    call(new URL(behindProxy(api.url, name)), { ...how, ca: api.ca, ...more });
  return { proxy, api, port, post, url: behindProxy(api.url, "shop.test") };
}

test("a call goes through the proxy by its name, and the server sees nothing of the proxy's password", async (t) => {
  const { proxy, api, port, post } = await behind(t);
  assert.equal((await post("shop.test")).kind, "answer");
  assert.equal((await post("slow.test")).kind, "answer", "a silent resolver leaves time for the call");
  assert.deepEqual(proxy.seen(), [`shop.test:${port}`, `slow.test:${port}`]);
  assert.doesNotMatch(JSON.stringify(api.calls), /proxy/i);
});

test("NO_PROXY and loopback bypass it", async (t) => {
  const { proxy, post } = await behind(t);
  process.env.NO_PROXY = "inside.test";
  assert.deepEqual([(await post("inside.test")).kind, (await post("127.0.0.1")).kind], ["answer", "answer"]);
  assert.deepEqual(proxy.seen(), []);
});

test("Guarantee (input): Behind a proxy, a private address still needs allowPrivateNetwork, and a name that leads to another server gets no request", async (t) => {
  const { proxy, api, port, post } = await behind(t);
  assert.match(
    JSON.stringify(await post("inside.test", { privateAddresses: false })),
    /failed.*private network address/,
  );
  assert.match(JSON.stringify(await post("shop.test", { privateAddresses: false })), /failed.*can't resolve its name/);
  assert.deepEqual(proxy.seen(), []);
  assert.match(JSON.stringify(await post("rebound.test")), /failed.*ERR_TLS_CERT_ALTNAME_INVALID/);
  await call(new URL(`http://inside.test:${port}`), how);
  assert.deepEqual(proxy.seen(), [`rebound.test:${port}`, `127.0.0.1:${port}`]);
  assert.deepEqual(api.calls, []);
});

test("Guarantee (execution): A write that the proxy turns away counts as never sent, and one that is lost in the tunnel as unknown", async (t) => {
  const { proxy, api, url } = await behind(t, { login, onlyHosts: ["shop.test", "127.0.0.1"] });
  const [closed] = await freePorts(1);
  const write = async (base: string): Promise<string> => {
    const client = new JsonApi({ system: "Shop", base, headers: {}, privateAddresses: true, ca: api.ca });
    const answer = await client.send({ method: "POST", path: "/flush", body: {} });
    return answer.kind === "refused" ? answer.refusal.message : answer.kind;
  };
  const refused = /^Shop cannot be asked: the proxy http:\/\/127\.0\.0\.1:\d+ of HTTPS?_PROXY (.*)\.$/;
  const why = async (base: string) => refused.exec(await write(base))?.[1];
  assert.equal(await why(behindProxy(api.url, "inside.test")), "refused to connect (403)");
  assert.equal(await why(`https://shop.test:${closed}`), "refused to connect (502)");
  assert.equal(await why(`http://inside.test:${closed}`), "refused to connect (502)");
  process.env.HTTPS_PROXY = proxy.url.replace(`${login.user}:${login.password}@`, "");
  assert.equal(await why(url), "wants another user or password (407)");
  process.env.HTTPS_PROXY = `127.0.0.1:${closed}`;
  assert.equal(await why(url), "is unreachable (ECONNREFUSED)");
  assert.equal(api.calls.length, 0);
  process.env.HTTPS_PROXY = proxy.url;
  api.failNext("POST", "cut-after");
  assert.deepEqual([await write(url), api.calls.length], ["unknown", 1]);
});

test("a proxy that stays silent, or that has an untrusted certificate, gets no request", async (t) => {
  const { post } = await behind(t);
  const validity = validAround(new Date());
  const leaf = issue(
    newAuthority("other", validity),
    { commonName: "proxy", use: "server", ips: ["127.0.0.1"] },
    validity,
  );
  for (const [server, scheme, says] of [
    [createServer((socket) => socket.resume()), "http", /failed.*did not connect in time through the proxy/],
    [createTlsServer({ key: leaf.keyPem, cert: leaf.certificatePem }), "https", /failed.*the proxy .*UNABLE_TO_VERIFY/],
  ] as const) {
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => void server.close());
    process.env.HTTPS_PROXY = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
    assert.match(JSON.stringify(await post("shop.test", { timeoutMs: scheme === "http" ? 200 : 7_000 })), says);
  }
});

test("the identity provider, both exporters and the CLI go through it", async (t) => {
  const { proxy, api, port, url } = await behind(t);
  const provider = providerFetch(validateSettings({ issuer: url, title: "IdP", clientId: "bot", ca: api.ca }));
  await provider(`${url}/keys`, { method: "GET", headers: {}, body: undefined, redirect: "manual" });
  await exportLogs({ url: new URL(`${url}/v1/logs`), headers: {}, ca: api.ca }, []);
  process.env.OTEL_EXPORTER_OTLP_CERTIFICATE = writeTemporaryFile(t, "ca.pem", api.ca);
  t.after(() => void delete process.env.OTEL_EXPORTER_OTLP_CERTIFICATE);
  const traces = { endpoint: `${url}/v1/traces`, percent: 100, headers: null, version: "0", instance: "one" };
  const tracing = await openTracing({ ...traces, log: recordingLog() });
  await tracing.within({ name: "command", request: null }, async () => undefined);
  await tracing.close();
  assert.deepEqual(
    api.calls.map(({ path }) => path),
    ["/keys", "/v1/logs", "/v1/traces"],
  );
  // The CLI trusts the usual authorities only, so its reaching this certificate shows the way that it took.
  await assert.rejects(callBot(url, { signal: AbortSignal.timeout(5_000) }), /UNABLE_TO_VERIFY/);
  assert.deepEqual(proxy.seen(), Array(4).fill(`shop.test:${port}`));
});

test("doctor names the proxy without its password, and says that a server inside belongs in NO_PROXY", async (t) => {
  const { api } = await behind(t, { login, onlyHosts: ["shop.test"] });
  const caFile = writeTemporaryFile(t, "ca.pem", api.ca);
  const more = `prometheus: [{ url: "${behindProxy(api.url, "inside.test")}", caFile: ${caFile}, allowPrivateNetwork: true }]`;
  const text = configText({ dataDirectory: `${caFile}.data`, checkpoints: `${caFile}.checkpoints`, more });
  const doctor = async () => (await runCli(["doctor", "--config", writeTemporaryFile(t, "c.yaml", text)])).out;
  const out = await doctor();
  assert.match(out, /proxy.* HTTPS_PROXY is http:\/\/127\.0\.0\.1:\d+, and HTTP_PROXY is/);
  assert.match(out, /Prometheus cannot be asked: the proxy .*\(403\)\.\s.*own network: add inside\.test to NO_PROXY/);
  assert.ok(!out.includes(login.password));
  process.env.HTTPS_PROXY = "socks5://127.0.0.1:1";
  assert.match(await doctor(), /proxy.* HTTPS_PROXY is not the address of an HTTP proxy/);
});
