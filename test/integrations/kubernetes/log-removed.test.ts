// Tests that the kubelet's error about a removed log is never taken for the log.
import assert from "node:assert/strict";
import { test } from "node:test";
import { logs } from "../../../src/integrations/kubernetes/logs.ts";

const removed = "unable to retrieve container logs for containerd://5f0c1e";

function read(state, current, more = {}) {
  const api = {
    timing: { callMs: 10_000 },
    get: async () => ({
      spec: { containers: [{ name: "app" }] },
      status: { containerStatuses: [{ name: "app", state }] },
    }),
    async open({ query }) {
      const chunks = ReadableStream.from([...(query.previous ? removed : current)].map((one) => Buffer.from(one)));
      return { kind: "stream", status: 200, chunks };
    },
  };
  return logs(api, { namespace: "shop", pod: "api-0", previous: true, tailLines: 10, limitBytes: 1_000, ...more });
}

test("the run that has just ended stands in for a removed one, and one that still runs does not", async () => {
  const { text, isLatestRun } = await read({ terminated: {} }, "panic\nexit");
  assert.deepEqual([text, isLatestRun], ["panic\nexit", true]);
  assert.match((await read({ running: {} }, "starting\n")).message, /no longer has this log/);
});

test("the error is no command's output, and a program may log the same words", async () => {
  assert.equal((await read({}, removed, { previous: false, whole: assert.fail })).code, "no-logs");
  assert.equal((await read({}, `${removed}\n`, { previous: false })).text, `${removed}\n`);
});
