// The contract tests of every operator-kit adapter, including failures.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { adapters } from "../../../src/operator-kit/adapters/index.ts";
import { bearerOf } from "./fakes/fake.ts";
import {
  azure,
  databricksByOAuth,
  formatAnswer,
  harnessOf,
  hightouchByKey,
  isStart,
  snowflakeByKey,
} from "./harness.ts";

const subjects = [
  { ...azure, facts: { state: "Succeeded", rowsCopied: "1200" }, success: "Succeeded" },
  { ...databricksByOAuth, facts: { state: "SUCCESS", job: "nightly" }, success: "SUCCESS" },
  { ...snowflakeByKey, facts: { rowsInserted: "1200" }, success: "090001" },
  { ...hightouchByKey, facts: { state: "success", rowsSynced: "1200", rowsRejected: "0" }, success: "success" },
];

test("the contract runs for every adapter", () => {
  assert.deepEqual(
    subjects.map(({ adapter }) => adapter),
    adapters,
  );
});

for (const subject of subjects) {
  const { name, title } = subject.adapter;
  describe(`the adapter for ${title}`, () => {
    test("starts a run, follows it to its end and reports its metadata", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle, run } = await bench.start();
      assert.equal(formatAnswer(await bench.query(handle)), name === "snowflake" ? "running" : "pending");
      run.phase = "running";
      assert.equal(formatAnswer(await bench.query(handle)), "running");
      run.phase = "succeeded";
      const id = { [name === "snowflake" ? "queryId" : "runId"]: run.id };
      assert.partialDeepStrictEqual(await bench.query(handle), {
        runtime: "succeeded",
        metadata: { ...id, ...subject.facts },
      });
      await bench.start(subject.spec, "req-2-0");
      assert.equal(bench.runs.length, 2, "another key is another run");
    });

    test("reports a failure in the platform's words, and a half-done success as a failure", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle, run } = await bench.start();
      Object.assign(run, { phase: "failed", error: "Table ORDERS\ndoes not exist" });
      assert.match(formatAnswer(await bench.query(handle)), /^failed: .*Table ORDERS does not exist$/);
      run.phase = "half-done";
      assert.match(
        formatAnswer(await bench.query(handle)),
        /^failed: .*(reports success, but .*ORDERS|rejected 3 of 1200 rows)/,
      );
    });

    test("stops a run or says that it can't, and a second stop does no harm", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle, run } = await bench.start();
      const cannot =
        "refused: Hightouch's API can't cancel a run. Cancel run 88001 of sync 4711 in the Hightouch app, or wait for its end.";
      run.phase = "running";
      assert.equal(formatAnswer(await bench.remove(handle)), name === "hightouch" ? cannot : "accepted");
      assert.equal(run.phase, name === "hightouch" ? "running" : "cancelling");
      assert.equal(formatAnswer(await bench.query(handle)), "running");
      run.phase = "cancelled";
      assert.match(formatAnswer(await bench.query(handle)), /^stopped/);
      assert.equal(formatAnswer(await bench.remove(handle)), "accepted");
    });

    test("a lost answer and its repeats give one run", async (t) => {
      const bench = await harnessOf(t, subject);
      await bench.start();
      bench.api.failNext("POST", "cut-after");
      assert.match(formatAnswer(await bench.apply()), /^unknown/);
      await bench.apply({ isRepeat: true });
      bench.pass(30_000);
      const again = await bench.apply({ isRepeat: true });
      assert.equal(bench.runs.length, 2);
      if (name === "hightouch")
        assert.match(formatAnswer(again), /^unknown: .*88002 \(queued\).*No second run was started/);
      else assert.ok(again.kind === "started" && JSON.stringify(again.handle).includes(bench.runs[1]?.id ?? "none"));
    });

    test("a repeat of a call that never arrived starts a run only where the platform deduplicates", async (t) => {
      const bench = await harnessOf(t, subject);
      bench.pass(60_000);
      const deduplicates = name === "databricks";
      assert.equal((await bench.apply({ isRepeat: true })).kind, deduplicates ? "started" : "unknown");
      assert.equal(bench.runs.length, deduplicates ? 1 : 0);
    });

    test("429 refuses a first attempt, and settles nothing about an earlier one", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle } = await bench.start();
      bench.meddle(() => ({ status: 429, headers: { "retry-after": "17" }, body: { message: "Slow down" } }));
      assert.equal(
        formatAnswer(await bench.apply()),
        `refused: ${title} is rate limiting the operator (429): Slow down.`,
      );
      assert.match(formatAnswer(await bench.apply({ isRepeat: true })), /^unknown: .*\(429\)/);
      assert.match(formatAnswer(await bench.query(handle)), /^unknown: .*\(429\)/);
      assert.match(formatAnswer(await bench.remove(handle)), /^refused/);
    });

    test("a slow platform is given up at the call's deadline", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle, run } = await bench.start();
      run.phase = "succeeded";
      const [starting, commandContext] = [new AbortController(), new AbortController()];
      bench.meddle((call, answer) => {
        if (isStart(call)) starting.abort();
        if (call.path.includes(run.id) || `${call.query}`.includes(run.id)) commandContext.abort();
        return answer();
      });
      assert.equal(
        formatAnswer(await bench.apply({ signal: starting.signal })),
        `unknown: ${title}: it did not answer in time.`,
      );
      assert.match(
        formatAnswer(await bench.query(handle, { signal: commandContext.signal })),
        /^unknown: .*did not answer in time/,
      );
    });

    test("a start that is answered with nonsense or a server error is not confirmed", async (t) => {
      const bench = await harnessOf(t, subject);
      const path = "../../other";
      for (const lie of [
        { status: 200, text: "<html>Sign in</html>" },
        { status: 200, body: { runId: path, run_id: 2 ** 60, statementHandle: path, id: path } },
        { status: 503, body: {} },
      ]) {
        bench.meddle((call, answer) => (isStart(call) ? lie : answer()));
        assert.match(formatAnswer(await bench.apply()), /^unknown/);
      }
    });

    test("an unknown state, another run or half an answer is never a success", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle, run } = await bench.start();
      run.phase = "succeeded";
      const swapping = (from: string, to: string) =>
        bench.meddle((_, answer) => ({ status: 200, text: JSON.stringify(answer().body).replaceAll(from, to) }));
      swapping(`"${subject.success}"`, '"constructor"');
      assert.equal(
        formatAnswer(await bench.query(handle)),
        `unknown: ${title} reports the state “constructor”, which this operator does not know.`,
      );
      swapping(run.id, `${run.id.slice(0, -1)}9`);
      assert.match(formatAnswer(await bench.query(handle)), /^unknown: .*its answer is not about that run/);
      bench.meddle(null);
      bench.api.failNext("GET", "cut-within");
      assert.match(formatAnswer(await bench.query(handle)), /^unknown/);
    });

    test("a run or a platform that is gone is not confirmed", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle } = await bench.start();
      bench.runs.pop();
      assert.match(formatAnswer(await bench.query(handle)), /^unknown: .*(not found|does not exist|does not list)/);
      await bench.api.stop();
      assert.equal(
        formatAnswer(await bench.query(handle)),
        `unknown: ${title} can't be asked: it is unreachable (ECONNREFUSED).`,
      );
      assert.match(formatAnswer(await bench.apply()), /^refused: .*unreachable/);
      assert.match(formatAnswer(await bench.apply({ isRepeat: true })), /^unknown: .*unreachable/);
      assert.match(formatAnswer(await bench.remove(handle)), /^refused/);
    });

    test("no text repeats a credential, however the platform writes it", async (t) => {
      const bench = await harnessOf(t, subject);
      const { handle, run } = await bench.start();
      const token = bench.api.calls.map(bearerOf).at(-1) ?? "";
      Object.assign(run, { phase: "failed", error: `Called with ${token} on postgres://etl:hunter2@db` });
      const answers: unknown[] = [handle, await bench.query(handle)];
      const escaped = [...token].map((letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`).join("");
      for (const status of [400, 500]) {
        bench.meddle(() => ({ status, text: `{"message":"Called with ${escaped}"}` }));
        answers.push(await bench.apply(), await bench.query(handle), await bench.remove(handle));
      }
      const all = JSON.stringify(answers);
      assert.match(all, /Called with \[redacted\]/);
      assert.ok(!all.includes(token.slice(-12)) && !all.includes("hunter2"), all);
    });
  });
}
