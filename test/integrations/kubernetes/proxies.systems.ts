// Tests clusters and the clouds' token endpoints behind Debian's tinyproxy, and a cluster behind a SOCKS5 proxy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer, connect as dial } from "node:net";
import { type TestContext, test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { systemClock } from "../../../src/core/time/system-clock.ts";
import { azureTokens, eksTokens, googleTokens } from "../../../src/integrations/cloud/index.ts";
import { connect } from "../../../src/integrations/kubernetes/connect.ts";
import { ClusterHttp } from "../../../src/integrations/kubernetes/request.ts";
import { issue, newAuthority, validAround } from "../../cluster/certificates.ts";
import { writePlugin } from "../../support/exec-plugin.ts";
import { keyIdOf, startFakeClouds } from "../../support/fake-clouds.ts";
import { keepOnLoopback } from "../../support/only-loopback.ts";
import { behindProxy, startTinyproxy, useProxyVariables } from "../../support/tinyproxy.ts";
import { useVariables } from "../../support/variables.ts";

/** A server named `api.test` that demands the plugin's client certificate. `post` gives the status, or why there is none. */
async function bed(t: TestContext) {
  t.after(keepOnLoopback().end);
  const validity = validAround(new Date());
  const authority = newAuthority("test", validity);
  const own = issue(authority, { commonName: "api", use: "server", hosts: ["api.test"] }, validity);
  const client = issue(authority, { commonName: "bot", use: "client" }, validity);
  const tls = { key: own.keyPem, cert: own.certificatePem, ca: authority.certificatePem, requestCert: true };
  const server = createHttpsServer(tls, (_, response) => response.end("{}"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const host = `api.test:${(server.address() as AddressInfo).port}`;
  const plugin = writePlugin(t);
  plugin.answer([{ clientCertificateData: client.certificatePem, clientKeyData: client.keyPem }]);
  const post = async (cluster: JsonObject = {}) => {
    const trusted = { "certificate-authority-data": btoa(authority.certificatePem), ...cluster };
    const file = plugin.kubeconfig(`https://${host}`, {}, trusted);
    const connection = await connect({ kind: "kubeconfig", file, context: null, exec: plugin.approved }, systemClock);
    const answer = await new ClusterHttp(connection, systemClock, "0").send({
      method: "POST",
      path: "/",
      deadlineMs: 10_000,
    });
    await connection.close();
    return answer.kind === "answer"
      ? answer.status
      : `${answer.mayHaveLanded ? "unknown" : "not sent"}: ${answer.message}`;
  };
  return { host, post };
}

test("a cluster is reached through HTTPS_PROXY, unless NO_PROXY names it or it is the pod's own", async (t) => {
  const { host, post } = await bed(t);
  const proxy = await startTinyproxy(t, { login: { user: "bot", password: "plum" } });
  useProxyVariables(t, proxy.env);
  assert.equal(await post(), 200);
  process.env.NO_PROXY = ".test";
  assert.equal(await post(), "not sent: ENOTFOUND");
  process.env.NO_PROXY = "";
  useVariables(t, { KUBERNETES_SERVICE_HOST: "api.test" });
  assert.equal(await post(), "not sent: ENOTFOUND");
  assert.deepEqual(proxy.seen(), [host]);
});

test("proxy-url wins over both variables, and a write that the proxy refuses is known not to be sent", async (t) => {
  const { host, post } = await bed(t);
  const proxy = await startTinyproxy(t, { login: { user: "bot", password: "plum" } });
  useProxyVariables(t, { HTTPS_PROXY: "http://127.0.0.1:1", NO_PROXY: "*" });
  assert.equal(await post({ "proxy-url": proxy.url }), 200);
  assert.deepEqual(proxy.seen(), [host]);
  const refused = String(await post({ "proxy-url": proxy.url.replace("plum", "plum2") }));
  assert.match(refused, /^not sent: the proxy http:\/\/127.0.0.1:\d+ of the kubeconfig's proxy-url /);
  assert.doesNotMatch(refused, /plum/);
});

test("a cluster is reached through a SOCKS5 proxy-url, which resolves its name", async (t) => {
  const { host, post } = await bed(t);
  const asked: string[] = [];
  // RFC 1928, without authentication, for a target that is given by name.
  const proxy = createServer(async (client) => {
    client.on("error", () => client.destroy());
    await once(client, "data");
    client.write(Buffer.from([5, 0]));
    const [request] = (await once(client, "data")) as [Buffer];
    const port = request.readUInt16BE(request.length - 2);
    asked.push(`${request.subarray(5, -2)}:${port}`);
    client.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
    client.pipe(dial(port, "127.0.0.1").on("error", () => client.destroy())).pipe(client);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(() => proxy.close());
  assert.equal(await post({ "proxy-url": `socks5://127.0.0.1:${(proxy.address() as AddressInfo).port}` }), 200);
  assert.deepEqual(asked, [host]);
  assert.equal(await post({ "proxy-url": "socks5://127.0.0.1:1" }), "not sent: ECONNREFUSED");
});

test("Guarantee (kubernetes): A cloud's token endpoint is called through the proxy, and its metadata service never is", async (t) => {
  const fake = await startFakeClouds(t);
  const proxy = await startTinyproxy(t);
  const [url, plainUrl] = [behindProxy(fake.url, "cloud.test"), behindProxy(fake.plainUrl, "metadata.test")];
  const address = proxy.url.replace("http://", "");
  useVariables(t, { HTTPS_PROXY: address, HTTP_PROXY: address, AWS_ENDPOINT_URL: url, AZURE_AUTHORITY_HOST: url });
  const eks = () => eksTokens({ cluster: "shop", region: "eu-central-1" }, systemClock).get();
  const google = () => googleTokens({ scopes: ["any"] }, systemClock).get();
  const azure = () => azureTokens({ scope: "any/.default" }, systemClock).get();
  // Only the proxy can resolve this name, so a direct call fails.
  useVariables(t, {
    ...fake.googleMetadata,
    AWS_EC2_METADATA_DISABLED: "false",
    AWS_EC2_METADATA_SERVICE_ENDPOINT: plainUrl,
  });
  useVariables(t, { GCE_METADATA_HOST: plainUrl, AZURE_POD_IDENTITY_AUTHORITY_HOST: plainUrl });
  for (const get of [eks, google, azure]) await assert.rejects(get(), /ENOTFOUND/);
  assert.deepEqual([proxy.seen(), fake.calls], [[], []]);
  const account = {
    type: "external_account",
    audience: "pool",
    subject_token_type: "jwt",
    token_url: `${url}/v1/token`,
  };
  const file = fake.write(
    "adc.json",
    JSON.stringify({ ...account, credential_source: { file: fake.write("oidc", "a") } }),
  );
  useVariables(t, { ...fake.irsa("bot"), ...fake.azureWorkload, GOOGLE_APPLICATION_CREDENTIALS: file });
  assert.deepEqual([keyIdOf(await eks()), await google(), await azure()], ["ASIABOT", "federated-1", "entra-1"]);
  assert.deepEqual(
    proxy.seen(),
    fake.calls.map(() => new URL(url).host),
  );
});
