// Tests `auth` by the three clouds, whose token services are fakes on loopback.
import assert from "node:assert/strict";
import { createHash, createHmac } from "node:crypto";
import { type TestContext, test } from "node:test";
import { roleArn, startFakeClouds } from "../../support/fake-clouds.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { type ApiCall, startTlsApi } from "../../support/tls-api.ts";
import { useVariables } from "../../support/variables.ts";
import { ask, clientOf } from "./open-server.ts";

async function start(t: TestContext, auth: object) {
  const clouds = await startFakeClouds(t);
  const api = await startTlsApi(({ headers }) => ({ status: 200, body: headers }));
  t.after(() => api.stop());
  return { clouds, api, client: clientOf({ url: api.url, caFile: writeTemporaryFile(t, "ca.pem", api.ca), auth }) };
}

/** What AWS computes from the request that arrives. Source: IAM User Guide, "Create a signed AWS API request". */
function signatureOf({ method, path, query, headers, body }: ApiCall, secret: string): string {
  const [, scope = "", names = ""] =
    /Credential=\w+\/(\S+), SignedHeaders=(\S+),/.exec(headers.authorization ?? "") ?? [];
  const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");
  const hmac = (key: string | Buffer, text: string) => createHmac("sha256", key).update(text).digest();
  const escaped = (text: string) =>
    encodeURIComponent(text).replaceAll(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);
  const request = [
    method,
    path,
    [...query]
      .map((pair) => pair.map(escaped).join("="))
      .toSorted()
      .join("&"),
    ...names.split(";").map((name) => `${name}:${headers[name]}`),
    "",
    names,
    sha256(body === undefined ? "" : JSON.stringify(body)),
  ];
  const key = scope.split("/").reduce<string | Buffer>(hmac, `AWS4${secret}`);
  return hmac(key, ["AWS4-HMAC-SHA256", headers["x-amz-date"], scope, sha256(request.join("\n"))].join("\n")).toString(
    "hex",
  );
}

test("AWS signs the query, the body and further headers with an assumed role, whose session token is hidden", async (t) => {
  const aws = { region: "eu-west-1", service: "aps", roleArn: roleArn("reader") };
  const { clouds, api, client } = await start(t, { aws, headers: { "X-Team": "shop" } });
  useVariables(t, clouds.irsa("bot"));
  const query = { query: 'sum by (pod) (up{job=~"a.*"}) + 1', "match[]": ["b", "a"] };
  const answer = await client.send({ method: "GET", path: "/api/v1/query", query });
  await client.send({ method: "POST", path: "/_search", body: { size: 1 } });
  assert.match(JSON.stringify(answer), /"x-amz-security-token":"\[redacted\]"/);
  assert.equal(api.calls.length, 2);
  assert.equal(api.calls[0]?.query.get("query"), query.query);
  for (const call of api.calls) {
    const signed = `ASIAREADER/\\d{8}/eu-west-1/aps/aws4_request, .*host;.*x-team, Signature=${signatureOf(call, "secret-of-reader")}$`;
    assert.match(call.headers.authorization ?? "", new RegExp(signed));
  }
});

for (const [cloud, variables, name, scope] of [
  ["google", "googleMetadata", "google", "auth/monitoring.read"],
  ["azure", "azureWorkload", "entra", "prometheus.monitor.azure.com/.default"],
] as const)
  test(`a token of ${cloud} is for metrics by default, is hidden, and is renewed after a 401`, async (t) => {
    const { clouds, api, client } = await start(t, { [cloud]: {} });
    useVariables(t, clouds[variables]);
    assert.match(await ask(client), /"Bearer \[redacted\]"/);
    api.failNext("GET", { status: 401 });
    await ask(client);
    assert.deepEqual(
      api.calls.map(({ headers }) => headers.authorization),
      [1, 1, 2].map((count) => `Bearer ${name}-${count}`),
    );
    assert.ok(JSON.stringify(clouds.calls.at(-1)?.fields).includes(scope));
  });

test("without a cloud identity nothing is sent, and the refusal says how to set one up", async (t) => {
  const { api, client } = await start(t, { aws: { region: "eu-west-1", service: "es" } });
  assert.match(await ask(client, "POST"), /^Prometheus cannot be asked: no AWS credentials are set up\. In a pod/);
  assert.deepEqual(api.calls, []);
});
