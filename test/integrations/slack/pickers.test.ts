// Tests a form's pickers over both transports: searches, apps that load no options, refused views, and late errors.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Clock } from "../../../src/core/ports/clock.ts";
import type { Form, Forms, Reply, Suggestion, Surface } from "../../../src/core/ports/surface.ts";
import { refuse, withDetail } from "../../../src/core/refusal.ts";
import { fieldsOf, openFormOf, search, submitForm } from "../../support/forms.ts";
import { ANA, fakeSurface, realClock, startSlackHarness } from "../../support/slack-harness.ts";
import { slackViolationsOf } from "../../support/test-env.ts";

const field = { hint: "", optional: false, choices: [], initial: "" };
const form: Form = {
  verb: "scale",
  title: "Scale",
  intro: "",
  text: "scale",
  byParams: true,
  fields: [
    { ...field, name: "target", label: "Workload", kind: "search" },
    { ...field, name: "replicas", label: "Replicas", kind: "text" },
  ],
};

interface Answers {
  readonly suggest?: Forms["suggest"];
  readonly clock?: Clock;
  readonly submitted?: Surface["command"];
}

async function start(
  t: TestContext,
  mode: "socket" | "http",
  { suggest = async () => [], submitted, clock }: Answers = {},
) {
  const surface = fakeSurface({
    forms: { suggest, verbs: async () => [], open: async () => ({ kind: "form", form }) },
    command: async (input) =>
      input.values === undefined ? { kind: "form", form } : (submitted?.(input) ?? { kind: "nothing" }),
  });
  const { slack, stop } = await startSlackHarness(mode, surface, {}, clock);
  t.after(stop);
  return { slack, last: () => surface.asked.commands.at(-1) };
}

for (const mode of ["socket", "http"] as const)
  test(`over ${mode}, a search gets at most a hundred options that Slack takes, the last of them as typed`, async (t) => {
    const asked: (Suggestion & { user: string })[] = [];
    const names = ["x".repeat(151), "a0", ...Array.from({ length: 200 }, (_, index) => `a${index}`)];
    const { slack } = await start(t, mode, {
      async suggest({ account }, wanted) {
        asked.push({ ...wanted, user: account.userId });
        return names.map((value) => ({ value, label: value.repeat(40) }));
      },
    });
    await openFormOf(slack, ANA, "scale");
    const values = await search(slack, ANA, "target", "a");
    assert.deepEqual([values.length, values[0], values[1], values[99]], [100, "a0", "a1", "a"]);
    assert.deepEqual(asked, [{ verb: "scale", field: "target", query: "a", user: ANA }]);
    assert.deepEqual(slackViolationsOf(slack), []);
  });

test("a search that hangs is answered with what was typed, within three seconds", async (t) => {
  // Only a wait that Slack would sit out ends here.
  const clock: Clock = {
    ...realClock,
    wait: (ms, signal) => realClock.wait(ms > 1_000 && ms < 3_000 ? 0 : ms, signal),
  };
  const { slack } = await start(t, "socket", { suggest: () => new Promise(() => undefined), clock });
  await openFormOf(slack, ANA, "scale");
  assert.deepEqual(await search(slack, ANA, "target", "cart"), ["cart"]);
});

test("in HTTP mode a text field stands beside each select until Slack has asked for options", async (t) => {
  const { slack, last } = await start(t, "http");
  slack.setApp({ loadsOptions: false });
  await openFormOf(slack, ANA, "scale");
  assert.deepEqual(await search(slack, ANA, "target", "cart"), []);
  await submitForm(slack, ANA, { "target-typed": "cart", replicas: '3" --dry-run' });
  assert.deepEqual([last()?.text, last()?.values], ["scale", { target: "cart", replicas: '3" --dry-run' }]);

  slack.setApp({ loadsOptions: true });
  await openFormOf(slack, ANA, "scale");
  await search(slack, ANA, "target");
  await openFormOf(slack, ANA, "scale");
  assert.deepEqual(Object.keys(fieldsOf(slack, ANA)), ["target", "replicas"]);
});

test("where Slack refuses the view, the form opens with text fields", async (t) => {
  const { slack, last } = await start(t, "socket");
  slack.failNext("views.open", { error: "invalid_arguments" });
  await openFormOf(slack, ANA, "scale");
  assert.equal(fieldsOf(slack, ANA).target?.type, "plain_text_input");
  await submitForm(slack, ANA, { target: "cart", replicas: "3" });
  assert.deepEqual(last()?.values, { target: "cart", replicas: "3" });
});

test("a refusal that comes after the acknowledgement brings the form back with its input", async (t) => {
  const late = Promise.withResolvers<Reply>();
  const { slack } = await start(t, "socket", { submitted: () => late.promise });
  await openFormOf(slack, ANA, "scale");
  const submitted = submitForm(slack, ANA, { target: "cart", replicas: "3" });
  await slack.waitUntil(() => fieldsOf(slack, ANA).target === undefined || undefined, "In progress", 60_000);
  const refusal = withDetail(
    { kind: "form", errors: { replicas: "Too many." } },
    refuse("over-limit", "Too many.", ""),
  );
  late.resolve({ kind: "refusal", refusal });
  assert.deepEqual((await submitted).errors, { replicas: "Too many." });
  assert.deepEqual(
    Object.values(fieldsOf(slack, ANA)).map(({ initial }) => initial),
    ["cart", "3"],
  );
  assert.deepEqual(slackViolationsOf(slack), []);
});
