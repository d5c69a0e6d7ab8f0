// Tests every way to authenticate to a platform, and the variables that configure it.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { hour, secret } from "./fakes/fake.ts";
import { privateKey } from "./fakes/snowflake.ts";
import {
  azure,
  databricksByOAuth,
  databricksByToken,
  formatAnswer,
  harnessOf,
  hightouchByKey,
  type Subject,
  snowflakeByKey,
  snowflakeByToken,
  type Variables,
} from "./harness.ts";

const ways = { azure, databricksByOAuth, databricksByToken, snowflakeByKey, snowflakeByToken, hightouchByKey };

function opened(subject: Subject, changed: Variables) {
  const variables = { ...subject.variables("https://127.0.0.1:1"), ...changed };
  return () => subject.adapter.open((name) => variables[name]);
}

for (const [way, subject] of Object.entries(ways))
  describe(`signing in: ${way}`, () => {
    test("still works two hours later, without a rejected call", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle } = await bench.start();
      const statuses: number[] = [];
      bench.meddle((_, answer) => {
        const answered = answer();
        statuses.push(answered.status);
        return answered;
      });
      bench.pass(2 * hour);
      assert.equal((await bench.query(handle)).kind, "observed");
      assert.deepEqual(
        statuses.filter((status) => status >= 400),
        [],
      );
    });

    test("a wrong credential is refused and starts nothing", async (t) => {
      const bench = await harnessOf(t, subject, subject.wrong);
      assert.match(
        formatAnswer(await bench.apply()),
        /^refused: .*(rejected the operator's credential|Invalid access token)/,
      );
      assert.match(formatAnswer(await bench.apply({ isRepeat: true })), /^unknown/);
      assert.equal(bench.runs.length, 0);
    });

    test("a private address needs its variable", async (t) => {
      const bench = await harnessOf(t, subject, { PLATFORM_ALLOW_PRIVATE_NETWORK: "" });
      assert.match(formatAnswer(await bench.apply()), /^refused: .*needs PLATFORM_ALLOW_PRIVATE_NETWORK=true\.$/);
      assert.equal(bench.api.calls.length, 0);
    });

    test("a missing variable is named, and every variable that is read is listed", () => {
      const variables = subject.variables("https://127.0.0.1:1");
      for (const name of Object.keys(variables).filter(
        (one) => !subject.adapter.variables[one]?.startsWith("Optional"),
      ))
        assert.throws(opened(subject, { [name]: " " }), new RegExp(`${name}.* set`));
      subject.adapter.open((name) => {
        assert.ok(name in subject.adapter.variables, name);
        return variables[name];
      });
    });
  });

for (const subject of [azure, databricksByOAuth]) {
  test(`${subject.adapter.title}: calls share one token, and a revoked one is replaced`, async (t) => {
    const bench = await harnessOf(t, subject);
    await Promise.all(["a", "b", "c"].map((key) => bench.start(subject.spec, key)));
    assert.equal(bench.fakeSystem.tokens?.size, 1);
    bench.fakeSystem.tokens?.clear();
    await bench.start();
    assert.equal(bench.runs.length, 4);
  });

  test(`${subject.adapter.title}: a failed token request shows no secret and is not remembered`, async (t) => {
    const bench = await harnessOf(t, subject);
    const error_description = `Bad ${secret}, ${btoa(`operator:${secret}`)}, ${encodeURIComponent(secret).replace("~", "%7E")}`;
    bench.api.failNext("POST", { status: 400, body: { error_description } });
    assert.match(
      formatAnswer(await bench.apply()),
      /^refused: .* answered 400: Bad \[redacted\], \[redacted\], \[redacted\]\.$/,
    );
    await bench.start();
  });

  test(`${subject.adapter.title}: the call's deadline holds while it waits for a token`, async (t) => {
    const bench = await harnessOf(t, subject);
    const deadline = new AbortController();
    bench.meddle((_, answer) => {
      deadline.abort();
      return answer();
    });
    assert.match(formatAnswer(await bench.apply({ signal: deadline.signal })), /^refused: .*did not answer in time/);
    await bench.start();
  });
}

test("a Snowflake key may be encrypted and stand on one line", async (t) => {
  const pem = privateKey.export({ type: "pkcs8", format: "pem", cipher: "aes-256-cbc", passphrase: "open sesame" });
  const key = { SNOWFLAKE_PRIVATE_KEY: pem.toString().replaceAll("\n", "\\n") };
  assert.throws(opened(snowflakeByKey, key), /is encrypted\. SNOWFLAKE_PRIVATE_KEY_PASSPHRASE must hold/);
  const bench = await harnessOf(t, snowflakeByKey, { ...key, SNOWFLAKE_PRIVATE_KEY_PASSPHRASE: "open sesame\n" });
  assert.equal(formatAnswer(await bench.apply()), "started");
});

test("a wrong variable is named without its value", () => {
  const wrong: readonly [Subject, string, string][] = [
    [databricksByToken, "DATABRICKS_HOST", "http://127.0.0.1/?hunter2"],
    [databricksByToken, "DATABRICKS_HOST", "https://me:hunter2@127.0.0.1"],
    [databricksByToken, "DATABRICKS_HOST", "https://127.0.0.1/hunter2"],
    [databricksByToken, "DATABRICKS_CLIENT_SECRET", "hunter2"],
    [databricksByToken, "PLATFORM_ALLOW_PRIVATE_NETWORK", "hunter2"],
    [databricksByToken, "PLATFORM_CA_FILE", "hunter2"],
    [hightouchByKey, "HIGHTOUCH_API_KEY", "Bearer hunter2"],
    [azure, "AZURE_TENANT_ID", "../hunter2"],
    [azure, "AZURE_SUBSCRIPTION_ID", "hunter2"],
    [snowflakeByKey, "SNOWFLAKE_PRIVATE_KEY", "hunter2"],
    [snowflakeByKey, "SNOWFLAKE_ACCOUNT", "hunter2.snowflakecomputing.com"],
  ];
  for (const [subject, name, value] of wrong)
    assert.throws(
      opened(subject, { [name]: value }),
      ({ message }: Error) => message.includes(name) && !message.includes("hunter2"),
    );
});
