// Compares EKS tokens with those of the real AWS CLI, for the kubeconfigs that it writes.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { connect } from "../../../src/integrations/kubernetes/connect.ts";
import { listContexts } from "../../../src/integrations/kubernetes/contexts.ts";
import { keyIdOf, roleArn, startFakeClouds, urlOf } from "../../support/fake-clouds.ts";
import { HandClock } from "../../support/hand-clock.ts";
import { useVariables } from "../../support/variables.ts";

const program = "/usr/bin/aws";

/** Its metadata service is off, and any call that is not for loopback would go to a closed port. */
async function aws(args: readonly string[], more: NodeJS.ProcessEnv = {}): Promise<string> {
  if (!existsSync(program)) throw new Error(`${program} is missing. Install it: apt-get install awscli`);
  const closed = "http://127.0.0.1:1";
  const guards = { AWS_EC2_METADATA_DISABLED: "true", HTTPS_PROXY: closed, HTTP_PROXY: closed, NO_PROXY: "127.0.0.1" };
  return (await promisify(execFile)(program, args, { env: { HOME: process.env.HOME, ...more, ...guards } })).stdout;
}

/** The order of the query is free. */
const partsOf = (token: string) => ({ origin: urlOf(token).origin, ...Object.fromEntries(urlOf(token).searchParams) });

const profile = "[shop]\naws_access_key_id = AKIASHOP\naws_secret_access_key = a/b+c\n";

for (const [region, more] of [
  ["eu-central-1", ""],
  ["us-east-1", "aws_session_token = x+y/z=\n"],
  ["cn-north-1", ""],
] as const)
  test(`the token for ${region} is the one that aws eks get-token makes at the same second`, async (t) => {
    const fake = await startFakeClouds(t);
    fake.write(".aws/credentials", profile + more);
    const file = fake.write("kubeconfig", "");
    const common = ["--kubeconfig", file, "--endpoint-url", fake.plainUrl, "--region", region, "--profile", "shop"];
    await aws(["eks", "update-kubeconfig", "--name", "shop", ...common]);
    const signIn = listContexts(file)[0]?.signIn;
    assert.ok(signIn?.kind === "cloud");
    const theirs: string = JSON.parse(await aws(signIn.plugin.args, signIn.plugin.env)).status.token;
    const signedAt = urlOf(theirs)
      .searchParams.get("X-Amz-Date")
      ?.replace(/(....)(..)(..T..)(..)/, "$1-$2-$3:$4:");
    const connection = await connect(
      { kind: "kubeconfig", file, context: null },
      new HandClock(Date.parse(signedAt ?? "")),
    );
    t.after(() => connection.close());
    const ours = (await connection.authorize()).headers.authorization?.replace("Bearer ", "") ?? "";
    assert.match(ours, /^k8s-aws-v1\.[\w-]+$/);
    assert.deepEqual(partsOf(ours), partsOf(theirs));
  });

test("the kubeconfig of aws eks update-kubeconfig --role-arn assumes that role", async (t) => {
  const fake = await startFakeClouds(t);
  const file = fake.write("kubeconfig", "");
  const common = ["--kubeconfig", file, "--endpoint-url", fake.plainUrl, "--region", "eu-central-1"];
  await aws([
    "eks",
    "update-kubeconfig",
    "--name",
    "shop",
    "--role-arn",
    roleArn("prod"),
    "--no-sign-request",
    ...common,
  ]);
  useVariables(t, fake.podIdentity);
  const connection = await connect({ kind: "kubeconfig", file, context: null }, new HandClock(Date.now()));
  t.after(() => connection.close());
  assert.equal(keyIdOf((await connection.authorize()).headers.authorization?.replace("Bearer ", "") ?? ""), "ASIAPROD");
});
