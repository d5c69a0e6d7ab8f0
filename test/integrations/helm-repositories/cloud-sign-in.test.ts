// Tests signing in to ECR, Artifact Registry and Azure Container Registry, on fakes that follow their documentation.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { after, type TestContext, test } from "node:test";
import type { ChartSource } from "../../../src/core/ports/chart-repositories.ts";
import { isRefusal } from "../../../src/core/refusal.ts";
import { ecrEndpoint, ecrPasswords } from "../../../src/integrations/cloud/registries.ts";
import { helmRepositories } from "../../../src/integrations/helm-repositories/index.ts";
import { configuredServers, openInstance } from "../../../src/integrations/system/open.ts";
import { roleArn, startFakeClouds } from "../../support/fake-clouds.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { type ApiAnswer, type ApiCall, startTlsApi } from "../../support/tls-api.ts";
import { useVariables } from "../../support/variables.ts";
import { configWith, errorsOf } from "../system/open-server.ts";

const hosts = {
  aws: "111122223333.dkr.ecr.eu-west-1.amazonaws.com",
  google: "europe-docker.pkg.dev",
  azure: "acme.azurecr.io",
};
type Cloud = keyof typeof hosts;
const archive = Buffer.from("the chart");
const layer = {
  mediaType: "application/vnd.cncf.helm.chart.content.v1.tar+gzip",
  digest: `sha256:${hash("sha256", archive)}`,
};
const manifest = JSON.stringify({ layers: [layer] });

const clouds = await startFakeClouds({ after });
useVariables({ after }, { ...clouds.irsa("bot"), ...clouds.googleMetadata, ...clouds.azureWorkload });
const storage = await startTlsApi(() => ({ status: 200, bytes: archive }));
after(() => storage.stop());

/** ECR takes its password on each call. The others give a token for it, and Azure first exchanges Entra ID's token. */
async function startRegistry(t: TestContext, cloud: Cloud, signIn: object = { signIn: cloud }) {
  const state = { realm: "", revoked: "", passwords: [] as string[], exchanges: 0, isBroken: false };
  const login = {
    aws: /^AWS:ecr-password-/,
    google: /^oauth2accesstoken:google-/,
    azure: /^0{8}(-0{4}){3}-0{12}:refresh-/,
  }[cloud];
  const answer = ({ path, headers: { authorization = "", host }, body }: ApiCall): ApiAnswer => {
    if (path === "/oauth2/exchange") {
      const { grant_type, service, access_token } = body as Record<string, string>;
      if (grant_type !== "access_token" || service !== host || !access_token?.startsWith("entra-"))
        return { status: 401 };
      return { status: 200, body: { refresh_token: `refresh-${++state.exchanges}.${btoa('{"exp":9999999999}')}.x` } };
    }
    const password = authorization.startsWith("Basic ") ? atob(authorization.slice(6)) : "";
    const isSignedIn = login.test(password) && password !== state.revoked;
    if (isSignedIn) state.passwords.push(password);
    if (isSignedIn && state.isBroken) return { status: 400, body: { message: `bad ${password} ${authorization}` } };
    if (path === "/token") return isSignedIn ? { status: 200, body: { access_token: "pull" } } : { status: 401 };
    const challenge =
      cloud === "aws" && state.realm === "" ? 'Basic realm="ecr"' : `Bearer realm="${state.realm || server.url}/token"`;
    if (cloud === "aws" ? !isSignedIn : authorization !== "Bearer pull")
      return { status: 401, headers: { "www-authenticate": challenge } };
    return path.includes("/blobs/")
      ? { status: 307, headers: { location: `${storage.url}/blob` } }
      : { status: 200, text: manifest };
  };
  const server = await startTlsApi(answer);
  t.after(() => server.stop());
  const caFile = writeTemporaryFile(t, "ca.pem", `${server.ca}\n${storage.ca}`);
  const entry = { url: `oci://${hosts[cloud]}/charts`, caFile, allowPrivateNetwork: true, ...signIn };
  const [configured] = configuredServers(helmRepositories, configWith(`helm-repositories: ${JSON.stringify([entry])}`));
  assert.ok(configured);
  // The entry keeps the cloud's name, and its calls go to the fake.
  const { port, examine } = openInstance(
    helmRepositories,
    { ...configured, url: `${server.url}/charts` },
    () => undefined,
  );
  const pull = async (version = "1.0.0") => {
    const found = await (port as ChartSource).fetch({ name: "shop", version }, null as never);
    return isRefusal(found) ? found.message : String(found?.bytes);
  };
  return { state, server, pull, examine };
}

for (const cloud of Object.keys(hosts) as Cloud[])
  test(`Guarantee (secrets): The sign-in of ${cloud} goes only to its entry's host, is renewed, and is in no error`, async (t) => {
    const { state, pull, examine } = await startRegistry(t, cloud);
    assert.equal(await examine(), null);
    assert.equal(await pull(), "the chart");
    assert.equal(new Set(state.passwords).size, 1);
    state.revoked = state.passwords[0] ?? "";
    assert.equal(await pull(), "the chart");
    assert.equal(new Set(state.passwords).size, 2);

    state.isBroken = true;
    const [message, password] = [await pull(), state.passwords.at(-1) ?? ""];
    assert.match(message, /answered 400/);
    assert.ok(![password.split(":")[1] ?? "", btoa(password)].some((secret) => message.includes(secret)), message);

    Object.assign(state, { isBroken: false, realm: storage.url });
    assert.match(await pull(), /token service on another host/);
    assert.deepEqual(
      new Set(storage.calls.map(({ path, headers }) => `${path} ${headers.authorization}`)),
      new Set(["/blob undefined"]),
    );
  });

test("Guarantee (secrets): Only an entry that names a cloud gets its token, and only if the host is that cloud's", async (t) => {
  const [before, plain] = [clouds.calls.length, await startRegistry(t, "google", {})];
  assert.match(await plain.pull(), /does not accept the bot's credential/);
  assert.equal(clouds.calls.length, before);
  const older = await startRegistry(t, "google", { auth: { google: {} } });
  older.state.realm = storage.url;
  assert.match(await older.pull(), /token service on another host/);

  const cases: readonly (readonly [object, RegExp])[] = [
    ...[`${hosts.aws}.example.com`, "bucket.s3.amazonaws.com", hosts.google, `example.com/${hosts.aws}`].map(
      (host) => [{ url: `oci://${host}/charts`, signIn: "aws" }, /only for a registry of that cloud/] as const,
    ),
    [{ url: `https://${hosts.google}`, signIn: "google" }, /such as oci:\/\/europe-docker/],
    [{ url: "oci://acmeazurecr.io", signIn: "azure" }, /only for a registry of that cloud/],
    [{ url: `oci://${hosts.azure}`, signIn: "azure", tokenEnv: "TOKEN" }, /both give a credential/],
    [{ url: `oci://${hosts.azure}`, signIn: "azure", roleArn: roleArn("charts") }, /A role is for/],
    [{ url: "oci://Acme.azurecr.io", signIn: "azure" }, /^$/],
  ];
  for (const [entry, says] of cases) assert.match(errorsOf(`helm-repositories: ${JSON.stringify([entry])}`), says);
});

test("ECR is asked in the registry's region with the entry's role, and again when its password has expired", async (t) => {
  const { pull } = await startRegistry(t, "aws", { signIn: "aws", roleArn: roleArn("charts") });
  assert.equal(await pull(), "the chart");
  assert.match(String(clouds.calls.at(-1)?.headers.authorization), /Credential=ASIACHARTS\/\d+\/eu-west-1\/ecr\//);
  let later = 0;
  const passwords = ecrPasswords({ host: hosts.aws }, { now: () => Date.now() + later });
  const first = await passwords.get();
  later = 13 * 3_600_000;
  assert.notEqual((await passwords.get()).password, first.password);

  useVariables(t, { AWS_ENDPOINT_URL: undefined });
  assert.deepEqual(
    [
      ecrEndpoint(hosts.aws, "eu-west-1"),
      ecrEndpoint("111122223333.dkr.ecr.cn-north-1.amazonaws.com.cn", "cn-north-1"),
      ecrEndpoint("111122223333.dkr.ecr-fips.us-east-1.amazonaws.com", "us-east-1"),
      ecrEndpoint("111122223333.dkr-ecr.us-east-1.on.aws", "us-east-1"),
    ].map(({ host }) => host),
    [
      "api.ecr.eu-west-1.amazonaws.com",
      "api.ecr.cn-north-1.amazonaws.com.cn",
      "ecr-fips.us-east-1.amazonaws.com",
      "ecr.us-east-1.api.aws",
    ],
  );
});

test("a refused sign-in says which right is missing, and Azure's exchange follows no redirect", async (t) => {
  useVariables(t, { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret" });
  const [ecr, acr] = [await startRegistry(t, "aws"), await startRegistry(t, "azure")];
  acr.server.failNext("POST", { status: 307, headers: { location: `${storage.url}/exchange` } });
  assert.match(await acr.pull(), /redirect, which is not followed/);
  assert.equal(
    storage.calls.some(({ path }) => path === "/exchange"),
    false,
  );
  clouds.failWith([400, '{"__type":"AccessDeniedException","message":"secret"}']);
  t.after(() => clouds.failWith(null));
  assert.match(String((await ecr.examine())?.message), /400 \(AccessDeniedException\).*ecr:GetAuthorizationToken/);
});

test("Guarantee (delivery): A chart that is asked for by digest has that digest", async (t) => {
  const { pull } = await startRegistry(t, "aws");
  assert.equal(await pull(`sha256:${hash("sha256", manifest)}`), "the chart");
  assert.match(await pull(`sha256:${"0".repeat(64)}`), /does not have the digest/);
});
