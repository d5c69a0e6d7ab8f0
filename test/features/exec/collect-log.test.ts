// Tests the reading of a whole log as output.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isRefusal } from "../../../src/core/refusal.ts";
import { collectLog } from "../../../src/features/exec/collector.ts";
import type { Api } from "../../../src/integrations/kubernetes/api.ts";
import { logs } from "../../../src/integrations/kubernetes/logs.ts";

const podObject = { spec: { containers: [{ name: "app" }] } };

function collect(chunks: () => AsyncGenerator<Uint8Array>) {
  const api = {
    cluster: "production",
    async open({ query }: { query: object }) {
      assert.deepEqual(query, { container: "app" });
      return { kind: "stream", status: 200, chunks: chunks() };
    },
  } as unknown as Api;
  return collectLog(
    { logs: (query) => logs(api, query) },
    { namespace: "shop", pod: "job-1", container: "app", podObject },
  );
}

test("a log is counted whole, beyond the limit of `logs`, and its end is kept", async () => {
  const megabyte = Buffer.alloc(1e6, "a line\n");
  const output = await collect(async function* () {
    for (let sent = 0; sent < 33; sent += 1) yield megabyte;
    yield Buffer.from("end");
  });
  assert.ok(!isRefusal(output));
  assert.deepEqual([output.stdout.bytes, Buffer.from(output.stdout.end.subarray(-3)).toString()], [33e6 + 3, "end"]);
});

test("a log that breaks off is refused, so that a part is not taken for all of it", async () => {
  const output = await collect(async function* () {
    yield Buffer.from("a line\n");
    throw new Error("reset");
  });
  assert.match(isRefusal(output) ? output.message : "", /broke off/);
});
