// Tests the operator-kit adapters through the whole bot: printed manifests, a form, and a run on a fake platform.
import assert from "node:assert/strict";
import { after, mock, test } from "node:test";
import { brokerInMemory } from "../../demo/fakes/nats/fake.ts";
import { operator as operatorCommand } from "../../src/cli/operator.ts";
import { systemClock } from "../../src/core/time/system-clock.ts";
import { adapters } from "../../src/operator-kit/adapters/index.ts";
import { serveOn } from "../../src/operator-kit/serve.ts";
import { soon } from "../contracts/broker.ts";
import { azure, databricksByToken, hightouchByKey, snowflakeByToken } from "../operator-kit/adapters/harness.ts";
import {
  approve,
  cardOf,
  messageText,
  requestChange,
  requestIn,
  sendCommand,
  waitForCardText,
} from "../support/chat.ts";
import { noRateLimit, withRunbooks } from "../support/runbooks.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { writeTemporaryFile } from "../support/temporary-file.ts";
import { ana, ben, slackViolationsOf } from "../support/test-env.ts";
import { startTlsApi } from "../support/tls-api.ts";

const rules = [
  { name: "read-operators", when: { actions: "read", system: "operators" }, allow: true },
  {
    name: "change-operators",
    when: { actions: "change", system: "operators" },
    approvals: { count: 1, from: ["payments-leads", "platform"] },
  },
  {
    name: "keep",
    when: { system: "operators", verbs: "resource *", actions: "change", if: 'place.operation == "delete"' },
    deny: "Nothing is deleted here.",
  },
];
const section = 'operators: [{ url: "nats://nats.invalid", allowPrivateNetwork: true, clusters: production }]\n';
const testEnv = await sharedTestEnv({
  config: (text) => withRunbooks({}, rules)(text).replace("runbooks: []\n", "") + section,
});
const { slack } = testEnv;
const broker = brokerInMemory(systemClock);
await testEnv.startBot({ pace: noRateLimit, openBroker: () => broker });

const stops: (() => Promise<unknown>)[] = [];
after(() => Promise.all(stops.map((stop) => stop())));

async function printedManifest(name: string): Promise<string> {
  const write = mock.method(process.stdout, "write", () => true);
  const ended = operatorCommand(["manifest", name], {});
  write.mock.restore();
  assert.equal(await ended, 0);
  return String(write.mock.calls[0]?.arguments[0]);
}

/** The answer to a form, wherever it is shown. */
async function submit(text: string, values: Readonly<Record<string, string>>): Promise<string> {
  for (const _ of slack.modalsOf(ana)) await slack.as(ana).closeModal();
  const before = slack.ephemerals(ana).length;
  await slack.as(ana).command("#general", "/ops", text);
  const shown = () => JSON.stringify(slack.openModalOf(ana)?.view ?? {});
  await slack.waitUntil(() => shown().includes(`"${Object.keys(values)[0]}"`) || undefined, text, 60_000);
  const outcome = await slack.as(ana).submit(values);
  if (!outcome.ok) return JSON.stringify(outcome);
  const answer = () => {
    const said = slack.ephemerals(ana)[before];
    return said === undefined ? (/r-[0-9a-z]{7}|no_entry|⛔/.test(shown()) ? shown() : undefined) : messageText(said);
  };
  return slack.waitUntil(answer, `an answer to ${text}`, 60_000);
}

async function approved(answer: string) {
  const card = await cardOf(testEnv, requestIn(answer));
  await approve(testEnv, ben, card);
  return card;
}

const sql = `delete from "Shop".orders where a <> 'x  y' and b < 3 and c > 4 and d = '&amp;'`;
const forms = [
  [snowflakeByToken, { "statement=": sql, "bindings=": '["it\'s", "b"]' }, { statement: sql }],
  [databricksByToken, { "jobId=": String(databricksByToken.spec.jobId) }, { job_id: databricksByToken.spec.jobId }],
  [hightouchByKey, { "syncSlug=": "customers-to-salesforce" }, {}],
  [
    azure,
    {
      "resourceGroupName=": "engineering",
      "factoryName=": "orders",
      "pipelineName=": "copy-to-lake",
      "parameters=": '{"day": "Montag in Zürich"}',
    },
    { parameters: { day: "Montag in Zürich" } },
  ],
] as const;

test("every adapter has a form here", () =>
  assert.deepEqual(new Set(forms.map(([{ adapter }]) => adapter)), new Set(adapters)));

for (const [{ adapter, ...subject }, values, asked] of forms)
  test(`${adapter.name} is registered by its printed manifest, and runs a resource from its form`, async (t) => {
    const { name } = adapter;
    const fakeSystem = subject.fakeSystem(Date.now);
    const api = await startTlsApi((call) => fakeSystem.answer(call));
    const network = {
      PLATFORM_ALLOW_PRIVATE_NETWORK: "true",
      PLATFORM_CA_FILE: writeTemporaryFile(t, "ca.pem", api.ca),
    };
    const variables: Record<string, string> = { ...network, ...subject.variables(api.url) };
    const operators = [adapter.open((one) => variables[one])];
    const served = await serveOn({ name, operators, broker, clock: systemClock, log: console });
    stops.push(() => served.stop().then(() => api.stop()));
    // As a file: a field of a form holds 3,000 characters.
    const file = slack.as(ana).upload(`${name}.yaml`, await printedManifest(name));
    await slack.as(ana).say("#general", "@countersign apply", { fileIds: [file.id] });
    const registering = await testEnv.card(({ text }) => text.startsWith(`Register the operator ${name} waits`));
    await approve(testEnv, ben, registering);
    await waitForCardText(testEnv, registering, /is done and verified/);
    const card = await approved(await submit(`resource create ${name}`, { ...values, name: `of-${name}` }));
    await soon("the run starts", async () => fakeSystem.runs.length > 0);
    Object.assign(fakeSystem.runs[0] ?? {}, { phase: "succeeded" });
    const end = await waitForCardText(testEnv, card, /is done and verified|failed|not confirmed/i);
    assert.match(end, /is done and verified.*ended: succeeded/s);
    assert.equal(fakeSystem.runs.length, 1);
    assert.partialDeepStrictEqual(fakeSystem.runs[0]?.asked, asked);
  });

test("a value that a form can't send as it is, is refused under its field", async () => {
  const answer = await submit("resource create snowflake", { "statement=": "select ‘a’", name: "curly" });
  assert.match(answer, /statement=.*curly quote/);
});

test("Guarantee (operators): A rule on deletions also applies to an operator's resources", async () => {
  assert.match(await sendCommand(testEnv, ana, "resource delete of-snowflake"), /Nothing is deleted here/);
});

test("get resource in a schedule means what it does when it is typed", async () => {
  const card = await requestChange(testEnv, ana, 'schedule "get resource -w public" daily at 13:00 UTC');
  assert.match(messageText(card), /resource get .*public/);
  assert.deepEqual(slackViolationsOf(slack), []);
});
