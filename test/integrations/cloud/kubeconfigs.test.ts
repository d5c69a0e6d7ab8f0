// Tests the kubeconfigs of EKS, GKE and AKS with the vendors' libraries, against fakes on loopback.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { type TestContext, test } from "node:test";
import { inspect } from "node:util";
import { azureTokens } from "../../../src/integrations/cloud/index.ts";
import { type Connection, connect } from "../../../src/integrations/kubernetes/connect.ts";
import { keyIdOf, roleArn, startFakeClouds, urlOf } from "../../support/fake-clouds.ts";
import { HandClock } from "../../support/hand-clock.ts";
import { pause } from "../../support/pause.ts";
import { kubeconfig } from "../../support/scripted-cluster.ts";
import { useVariables } from "../../support/variables.ts";

const eks = "aws --region eu-central-1 eks get-token --cluster-name shop --output json";
const gke = "gke-gcloud-auth-plugin";
const server = "6dae42f8-4368-4678-94ff-3960e28e3630";
const aks = (login: string): string => `kubelogin get-token --login ${login} --server-id ${server}`;

async function bed(t: TestContext) {
  const fake = await startFakeClouds(t);
  const clock = new HandClock(Date.now());
  const open = async (line: string, variables: Record<string, string> = {}): Promise<Connection> => {
    const [command = "", ...args] = line.split(" ");
    const env = Object.entries(variables).map(([name, value]) => ({ name, value }));
    const exec = { apiVersion: "client.authentication.k8s.io/v1beta1", command, args, env };
    const file = fake.write("kubeconfig", kubeconfig("https://127.0.0.1:1", { exec }));
    const connection = await connect({ kind: "kubeconfig", file, context: null }, clock);
    t.after(() => connection.close());
    return connection;
  };
  const token = async (...given: Parameters<typeof open>): Promise<string> => await tokenOf(await open(...given));
  return { fake, clock, open, token };
}

const tokenOf = async (one: Connection): Promise<string> =>
  (await one.authorize()).headers.authorization?.replace("Bearer ", "") ?? "";

test("EKS signs in by IRSA, and assumes the kubeconfig's role with it", async (t) => {
  const { fake, token } = await bed(t);
  useVariables(t, fake.irsa("bot"));
  assert.equal(keyIdOf(await token(eks)), "ASIABOT");
  assert.partialDeepStrictEqual(fake.calls[0]?.fields, {
    WebIdentityToken: "token-of-the-pod",
    RoleSessionName: "countersign",
  });
  assert.equal(keyIdOf(await token(`${eks} --role ${roleArn("prod")}`)), "ASIAPROD");
  assert.partialDeepStrictEqual(fake.calls.at(-1)?.fields, {
    Action: "AssumeRole",
    RoleSessionName: "EKSGetTokenAuth",
  });
  assert.match(fake.calls.at(-1)?.headers.authorization ?? "", /Credential=ASIABOT\/\d+\/eu-central-1\/sts\//);
});

test("EKS signs in by Pod Identity, also from the kubeconfig of eksctl", async (t) => {
  const { fake, token } = await bed(t);
  useVariables(t, fake.podIdentity);
  const env = { AWS_STS_REGIONAL_ENDPOINTS: "regional", AWS_DEFAULT_REGION: "eu-west-1" };
  const made = await token("aws-iam-authenticator token -i shop", env);
  assert.deepEqual([keyIdOf(made), urlOf(made).host], ["ASIAPOD", "sts.eu-west-1.amazonaws.com"]);
  assert.equal(fake.calls[0]?.headers.authorization, "token-of-the-pod");
});

test("EKS takes a profile with keys, a role or single sign-on, and the machine's role last", async (t) => {
  const { fake, token } = await bed(t);
  const sso = "sso_start_url = https://start.test\nsso_region = eu-west-1\nsso_account_id = 1\nsso_role_name = r";
  fake.write(".aws/credentials", "[own]\naws_access_key_id = AKIAOWN\naws_secret_access_key = s\n");
  fake.write(
    ".aws/config",
    `[profile prod]\nsource_profile = own\nrole_arn = ${roleArn("prod")}\n[profile sso]\n${sso}\n`,
  );
  assert.equal(keyIdOf(await token(eks, { AWS_PROFILE: "own" })), "AKIAOWN");
  assert.equal(keyIdOf(await token(`${eks} --profile=prod`)), "ASIAPROD");
  await assert.rejects(token(eks, { AWS_PROFILE: "sso" }), /Run: aws sso login --profile sso$/);
  const cached = { accessToken: "a", expiresAt: new Date(Date.now() + 3_600_000) };
  fake.write(
    `.aws/sso/cache/${createHash("sha1").update("https://start.test").digest("hex")}.json`,
    JSON.stringify(cached),
  );
  assert.equal(keyIdOf(await token(eks, { AWS_PROFILE: "sso" })), "ASIASSO");
  await assert.rejects(token(eks, { AWS_PROFILE: "typo" }), /there is no AWS profile typo/);
  await assert.rejects(token(eks), /no AWS credentials are set up. In a pod/);
  assert.ok(!fake.calls.some(({ path }) => path.startsWith("/latest/")));
  process.env.AWS_EC2_METADATA_DISABLED = "false";
  assert.equal(keyIdOf(await token(eks)), "ASIANODE");
});

test("an EKS token is made anew after 14 minutes, and never outlives the credentials that signed it", async (t) => {
  const { fake, clock, open } = await bed(t);
  useVariables(t, fake.irsa("bot"));
  const one = await open(eks);
  const [first] = await Promise.all([tokenOf(one), tokenOf(one)]);
  clock.advance(13 * 60_000);
  assert.equal(await tokenOf(one), first);
  clock.advance(39 * 60_000);
  assert.notEqual(await tokenOf(one), first);
  assert.equal(fake.calls.length, 1);
  fake.write("token", "rotated");
  clock.advance(9 * 60_000);
  await tokenOf(one);
  assert.equal(fake.calls[1]?.fields.WebIdentityToken, "rotated");
});

test("GKE signs in by the metadata server, also after it failed, and renews before the end and after a 401", async (t) => {
  const { fake, clock, open } = await bed(t);
  useVariables(t, fake.googleMetadata);
  const one = await open(gke);
  fake.failWith([404, ""]);
  await assert.rejects(tokenOf(one), /answered 404.*gcloud auth application-default login/);
  fake.failWith(null);
  clock.advance(2_000);
  assert.equal(await tokenOf(one), "google-1");
  assert.match(fake.calls.at(-1)?.fields.scopes ?? "", /cloud-platform,.*userinfo\.email$/);
  assert.equal((await one.authorize()).reject(), true);
  assert.equal(await tokenOf(one), "google-2");
  clock.advance(58 * 60_000);
  assert.equal(await tokenOf(one), "google-2");
  while ((await tokenOf(one)) !== "google-3") await pause();
});

test("GKE signs in by a credentials file, without the metadata server", async (t) => {
  const { fake, token } = await bed(t);
  const account = {
    type: "external_account",
    audience: "pool",
    subject_token_type: "jwt",
    token_url: `${fake.url}/v1/token`,
  };
  const file = fake.write(
    "adc.json",
    JSON.stringify({ ...account, credential_source: { file: fake.write("oidc", "subject") } }),
  );
  useVariables(t, { ...fake.googleMetadata, GOOGLE_APPLICATION_CREDENTIALS: file });
  assert.equal(await token(`${gke} --use_application_default_credentials`), "federated-1");
  assert.deepEqual(
    fake.calls.map(({ fields }) => fields.subject_token),
    ["subject"],
  );
});

test("Guarantee (secrets): A kubeconfig can't send the bot's Azure secret to another authority, or get a token for another service", async (t) => {
  const { fake, token } = await bed(t);
  useVariables(t, fake.azureWorkload);
  const elsewhere = "https://127.0.0.1:1";
  await assert.rejects(
    token(`${aks("workloadidentity")} --authority-host ${elsewhere}`),
    /authority host that is neither/,
  );
  await assert.rejects(
    token(aks("workloadidentity"), { AZURE_AUTHORITY_HOST: elsewhere }),
    /authority host that is neither/,
  );
  await assert.rejects(
    token("kubelogin get-token --login workloadidentity --server-id other"),
    /--server-id other than/,
  );
  assert.deepEqual(fake.calls, []);
});

test("AKS signs in by workload identity, also where the kubeconfig is a person's", async (t) => {
  const { fake, token } = await bed(t);
  const asAzWrites = `${aks("devicecode")} --environment AzurePublicCloud --client-id 80faf920 --tenant-id tenant`;
  await assert.rejects(token(asAzWrites), /--login devicecode without a workload identity.*exec: \{ command: /);
  await assert.rejects(token(aks("workloadidentity")), /AZURE_FEDERATED_TOKEN_FILE is not set. AKS sets it in a pod/);
  useVariables(t, fake.azureWorkload);
  for (const [index, line] of [aks("workloadidentity"), aks("azurecli"), asAzWrites].entries()) {
    assert.equal(await token(line), `entra-${index + 1}`);
    const { path, fields = {} } = fake.calls.at(-1) ?? {};
    assert.deepEqual(
      [path, fields.client_id, fields.client_assertion],
      ["/tenant/oauth2/v2.0/token", "bot", "token-of-the-pod"],
    );
    assert.ok(fields.scope?.startsWith(`${server}/.default`), fields.scope);
  }
});

test("AKS signs in by a service principal or a managed identity", async (t) => {
  const { fake, clock, token } = await bed(t);
  assert.equal(await token(`${aks("spn")} -t tenant --client-id app`, { AZURE_CLIENT_SECRET: "plum" }), "entra-1");
  assert.partialDeepStrictEqual(fake.calls.at(-1)?.fields, { client_id: "app", client_secret: "plum" });
  assert.equal(await token(`${aks("msi")} --client-id node`), "managed-1");
  assert.partialDeepStrictEqual(fake.calls.at(-1)?.fields, { client_id: "node", resource: server });
  assert.equal(await azureTokens({ scope: "https://other.test/.default" }, clock).get(), "managed-2");
});

test("an option or a variable that the built-in sign-in does not know is refused by name", async (t) => {
  const { open } = await bed(t);
  for (const [line, named, env] of [
    [`${eks} --endpoint-url https://sts.test`, "the option --endpoint-url"],
    [`${eks} more`, "argument 9"],
    [`${eks} --role-arn`, "--role-arn without a value"],
    [eks, "the variable AWS_CA_BUNDLE", { AWS_CA_BUNDLE: "plum" }],
    [eks, "an AWS_STS_REGIONAL_ENDPOINTS other than regional", { AWS_STS_REGIONAL_ENDPOINTS: "legacy" }],
    ["aws-iam-authenticator token -i shop --forward-session-name", "the option --forward-session-name"],
    [`${gke} --impersonate_service_account=a@b`, "the option --impersonate_service_account"],
    [`${aks("spn")} --client-secret plum --legacy`, "the option --legacy"],
    [aks("ropc"), "--login ropc"],
  ] as const)
    await assert.rejects(open(line, env), ({ message }: Error) => {
      assert.ok(message.includes(`does not support ${named}. `) && !message.includes("plum"), message);
      return true;
    });
});

test("Guarantee (secrets): The error of a failed sign-in to a cloud has the server's status and code, and none of its words", async (t) => {
  const { fake, token } = await bed(t);
  useVariables(t, { ...fake.irsa("bot"), ...fake.azureWorkload });
  const fails = (line: string, says: RegExp) =>
    assert.rejects(token(line), (error: Error) => {
      assert.match(error.message, says);
      assert.doesNotMatch(inspect(error), /plum/);
      return true;
    });
  fake.failWith([
    403,
    "<ErrorResponse><Error><Code>AccessDenied</Code><Message>plum</Message></Error></ErrorResponse>",
  ]);
  await fails(
    eks,
    /role\/bot \(IRSA\): 127.0.0.1:\d+ answered 403 \(AccessDenied\). Check that the role's trust policy/,
  );
  fake.failWith([401, '{"error":"invalid_client","error_description":"AADSTS700213: plum"}']);
  await fails(
    aks("workloadidentity"),
    /answered 401 \(AADSTS700213\). Check that the identity has a federated credential/,
  );
  useVariables(t, { GOOGLE_APPLICATION_CREDENTIALS: fake.write("adc.json", '{"private_key": plum}') });
  await fails(gke, /^no credentials from Google's application default credentials. /);
});

test("Guarantee (kubernetes): The built-in sign-in for EKS, GKE and AKS runs no program, not even one that a cloud's own files name", async (t) => {
  const { fake, token } = await bed(t);
  const names = ["aws", "gcloud", "az", "azd", "pwsh", gke, "kubelogin"];
  const [program = ""] = names.map((name) => fake.write(`bin/${name}`, '#!/bin/sh\n: > "$HOME/bin/ran"\n'));
  useVariables(t, { PATH: dirname(program), ...fake.irsa("bot"), ...fake.googleMetadata, ...fake.azureWorkload });
  for (const line of [eks, gke, aks("azurecli")]) await token(line);
  fake.write(
    ".aws/config",
    `[profile a]\nsource_profile = b\nrole_arn = ${roleArn("a")}\n[profile b]\ncredential_process = ${program}\n`,
  );
  await assert.rejects(
    token(eks, { AWS_PROFILE: "a" }),
    /profile b has credential_process.*export-credentials --profile a/,
  );
  const account = { type: "external_account", audience: "pool", subject_token_type: "jwt", token_url: fake.url };
  const file = fake.write(
    "adc.json",
    JSON.stringify({ ...account, credential_source: { executable: { command: program } } }),
  );
  useVariables(t, { GOOGLE_APPLICATION_CREDENTIALS: file, GOOGLE_EXTERNAL_ACCOUNT_ALLOW_EXECUTABLES: "1" });
  await assert.rejects(token(gke), /lets Google's library run a program/);
  assert.equal(existsSync(`${dirname(program)}/ran`), false);
});

test("Guarantee (kubernetes): A cloud's metadata service is asked only when a cluster or a system that names that cloud is called", async (t) => {
  const { fake, clock, open } = await bed(t);
  useVariables(t, fake.googleMetadata);
  process.env.AWS_EC2_METADATA_DISABLED = "false";
  const [, google] = [await open(eks), await open(gke), await open(aks("msi"))];
  const file = fake.write("static", kubeconfig("https://127.0.0.1:1"));
  const plain = await connect({ kind: "kubeconfig", file, context: null }, clock);
  t.after(() => plain.close());
  assert.equal(await tokenOf(plain), "bot-token");
  await tokenOf(google);
  assert.deepEqual([...new Set(fake.calls.map(({ path }) => path.split("/")[1]))], ["computeMetadata"]);
});
