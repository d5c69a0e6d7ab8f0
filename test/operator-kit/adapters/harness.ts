// Opens each operator-kit adapter, with each of its authentication methods, against its fake platform.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { azureDataFactory } from "../../../src/operator-kit/adapters/azure-data-factory/index.ts";
import type { PlatformAdapter } from "../../../src/operator-kit/adapters/common/define.ts";
import { databricks } from "../../../src/operator-kit/adapters/databricks/index.ts";
import { hightouch } from "../../../src/operator-kit/adapters/hightouch/index.ts";
import { snowflake } from "../../../src/operator-kit/adapters/snowflake/index.ts";
import type { ApplyCall, Handle } from "../../../src/operator-kit/operator.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";
import { type ApiAnswer, type ApiCall, startTlsApi } from "../../support/tls-api.ts";
import { fakeAzure, subscription } from "./fakes/azure-data-factory.ts";
import { fakeDatabricks, jobId } from "./fakes/databricks.ts";
import { type FakePlatform, secret } from "./fakes/fake.ts";
import { fakeHightouch } from "./fakes/hightouch.ts";
import { fakeSnowflake, privateKey } from "./fakes/snowflake.ts";

export type Variables = Readonly<Record<string, string>>;

export interface Subject {
  readonly adapter: PlatformAdapter;
  readonly spec: JsonObject;
  readonly fakeSystem: (now: () => number) => FakePlatform;
  readonly variables: (url: string) => Variables;
  /** With these the platform rejects the operator. */
  readonly wrong: Variables;
}

export const azure: Subject = {
  adapter: azureDataFactory,
  spec: { resourceGroupName: "engineering", factoryName: "orders", pipelineName: "copy-to-lake" },
  fakeSystem: fakeAzure,
  variables: (url) => ({
    AZURE_TENANT_ID: "contoso.example",
    AZURE_CLIENT_ID: "operator",
    AZURE_CLIENT_SECRET: secret,
    AZURE_SUBSCRIPTION_ID: subscription,
    AZURE_AUTHORITY_HOST: url,
    AZURE_RESOURCE_MANAGER_URL: url,
  }),
  wrong: { AZURE_CLIENT_SECRET: "a-wrong-secret" },
};

export const databricksByToken: Subject = {
  adapter: databricks,
  spec: { jobId },
  fakeSystem: fakeDatabricks,
  variables: (url) => ({ DATABRICKS_HOST: url, DATABRICKS_TOKEN: secret }),
  wrong: { DATABRICKS_TOKEN: "a-wrong-secret" },
};

export const databricksByOAuth: Subject = {
  ...databricksByToken,
  variables: (url) => ({ DATABRICKS_HOST: url, DATABRICKS_CLIENT_ID: "operator", DATABRICKS_CLIENT_SECRET: secret }),
  wrong: { DATABRICKS_CLIENT_SECRET: "a-wrong-secret" },
};

export const snowflakeByToken: Subject = {
  adapter: snowflake,
  spec: { statement: "copy into orders from @lake" },
  fakeSystem: fakeSnowflake,
  variables: (url) => ({ SNOWFLAKE_ACCOUNT: "xy12345.eu-central-1", SNOWFLAKE_URL: url, SNOWFLAKE_TOKEN: secret }),
  wrong: { SNOWFLAKE_TOKEN: "a-wrong-secret" },
};

export const snowflakeByKey: Subject = {
  ...snowflakeByToken,
  variables: (url) => ({
    SNOWFLAKE_ACCOUNT: "xy12345.eu-central-1",
    SNOWFLAKE_URL: url,
    SNOWFLAKE_USER: "operator",
    SNOWFLAKE_PRIVATE_KEY: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  }),
  wrong: { SNOWFLAKE_USER: "somebody" },
};

export const hightouchByKey: Subject = {
  adapter: hightouch,
  spec: { syncSlug: "customers-to-salesforce" },
  fakeSystem: fakeHightouch,
  variables: (url) => ({ HIGHTOUCH_URL: url, HIGHTOUCH_API_KEY: secret }),
  wrong: { HIGHTOUCH_API_KEY: "a-wrong-secret" },
};

/** Gets each call with the stand-in's own way to answer it. */
type Meddling = (call: ApiCall, answer: () => ApiAnswer) => ApiAnswer;

export async function harnessOf(t: TestContext, subject: Subject, changed: Variables = {}) {
  const startedAt = Date.parse("2026-03-02T03:00:00Z");
  let now = startedAt;
  let meddling: Meddling | null = null;
  const fakeSystem = subject.fakeSystem(() => now);
  const api = await startTlsApi((call) => meddling?.(call, () => fakeSystem.answer(call)) ?? fakeSystem.answer(call));
  t.after(() => api.stop());
  const network = { PLATFORM_ALLOW_PRIVATE_NETWORK: "true", PLATFORM_CA_FILE: writeTemporaryFile(t, "ca.pem", api.ca) };
  const variables: Variables = { ...network, ...subject.variables(api.url), ...changed };
  const operator = subject.adapter.open(
    (name) => variables[name],
    () => now,
  );
  const resourceOf = (spec: JsonObject) => ({ workspace: "public", name: "nightly", spec });
  const call = { key: "req-1-0", startedAt, signal: new AbortController().signal, isRepeat: false };
  const apply = (how: Partial<ApplyCall> = {}, spec = subject.spec) =>
    operator.apply(resourceOf(spec), { ...call, ...how });
  return {
    api,
    fakeSystem,
    runs: fakeSystem.runs,
    apply,
    // With an empty spec: a handle finds its run alone.
    query: (handle: Handle, how: Partial<ApplyCall> = {}) =>
      operator.query(resourceOf({}), handle, { ...call, ...how }),
    remove: (handle: Handle) => operator.remove(resourceOf({}), handle, call),
    pass(ms: number) {
      now += ms;
    },
    meddle(given: Meddling | null) {
      meddling = given;
    },
    async start(spec = subject.spec, key = "req-0-0") {
      const answer = await apply({ key }, spec);
      const run = fakeSystem.runs.at(-1);
      assert.ok(answer.kind === "started" && run !== undefined, JSON.stringify(answer));
      return { handle: answer.handle, run };
    },
  };
}

export const isStart = ({ path, query }: ApiCall) => /\/(createRun|run-now|trigger)$/.test(path) || query.has("async");

/** An answer in one line: its runtime or kind, and its words. */
export function formatAnswer(answer: { kind: string; runtime?: string; says?: string }): string {
  return [answer.runtime ?? answer.kind, ...(answer.says === undefined ? [] : [answer.says])].join(": ");
}
