// Tests signing in to a database with a cloud's token, on fakes of the clouds and against the real AWS CLI.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { databaseTokens } from "../../../src/integrations/cloud/index.ts";
import { openDatabase } from "../../support/databases.ts";
import { roleArn, startFakeClouds } from "../../support/fake-clouds.ts";
import { useVariables } from "../../support/variables.ts";
import { startFakeServer } from "./fake-server.ts";

const clouds = await startFakeClouds({ after });
const { entry, heard } = await startFakeServer({ after });
const check = (auth: object) =>
  openDatabase({ ...entry, logins: { read: { user: "r", auth } } }).database.check("read");

test("each cloud's token is sent as the password, and is good only for databases", async (t) => {
  useVariables(t, { ...clouds.irsa("bot"), ...clouds.googleMetadata, ...clouds.azureWorkload });
  for (const auth of [{ aws: { region: "eu-west-1", roleArn: roleArn("reader") } }, { google: {} }, { azure: {} }])
    assert.equal(await check(auth), null);
  const [rds = "", google, azure] = heard.passwords;
  assert.match(rds, /^127\.0\.0\.1:\d+\/\?Action=connect&DBUser=r&.*ASIAREADER%2F\d+%2Feu-west-1%2Frds-db/);
  assert.deepEqual([google, azure], ["google-1", "entra-1"]);
  const scopes = clouds.calls.flatMap(({ fields }) => fields.scopes ?? fields.scope?.split(" ")[0] ?? []);
  assert.deepEqual(scopes, [
    "https://www.googleapis.com/auth/sqlservice.login",
    "https://ossrdbms-aad.database.windows.net/.default",
  ]);
});

test("a cloud that gives no token fails at the step of the password", async (t) => {
  useVariables(t, clouds.irsa("bot"));
  clouds.failWith([403, "denied"]);
  t.after(() => clouds.failWith(null));
  assert.match((await check({ aws: { region: "eu-west-1" } }))?.message ?? "", /was sent no password \(no credentials/);
});

test("the token for RDS is the one that aws rds generate-db-auth-token makes at the same second", async (t) => {
  const keys = { AWS_ACCESS_KEY_ID: "AKIASHOP", AWS_SECRET_ACCESS_KEY: "a/b+c", AWS_SESSION_TOKEN: "x+y/z=" };
  useVariables(t, keys);
  // Its metadata service is off, and any call would go to a closed port.
  const guards = {
    AWS_EC2_METADATA_DISABLED: "true",
    HTTPS_PROXY: "http://127.0.0.1:1",
    HTTP_PROXY: "http://127.0.0.1:1",
  };
  const args = ["--hostname", "shop.rds.test", "--port", "5432", "--username", "a b@c", "--region", "eu-west-1"];
  const env = { HOME: process.env.HOME, ...keys, ...guards };
  const theirs = (await promisify(execFile)("/usr/bin/aws", ["rds", "generate-db-auth-token", ...args], { env }))
    .stdout;
  const now = Date.parse(/X-Amz-Date=(\w+)/.exec(theirs)?.[1]?.replace(/(....)(..)(..T..)(..)/, "$1-$2-$3:$4:") ?? "");
  const user = { endpoint: "shop.rds.test:5432", user: "a b@c" };
  const ours = await databaseTokens({ aws: { region: "eu-west-1" } }, user, { now: () => now }).get();
  assert.deepEqual(ours.split(/[?&]/).toSorted(), theirs.trim().split(/[?&]/).toSorted());
});
