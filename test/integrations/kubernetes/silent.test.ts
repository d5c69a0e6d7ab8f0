// Tests that a client remembers for a short time that its API server let a call time out.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { test } from "node:test";
import { connect } from "../../../src/integrations/kubernetes/connect.ts";
import { ClusterHttp } from "../../../src/integrations/kubernetes/request.ts";
import { kubeconfigText } from "../../cluster/users.ts";
import { writeTemporaryFile } from "../../support/temporary-file.ts";

test("a server counts as silent for 30 s after a time-out, or until it answers", async (t) => {
  let now = 0;
  const timers: (() => void)[] = [];
  const clock = { now: () => now, wait: () => new Promise<void>((resolve) => timers.push(resolve)) };
  const server = createServer((request, response) => {
    if (request.url !== "/hangs") return void response.end("{}");
    now += 10_000;
    timers.at(-1)?.();
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const endpoint = { name: "hub", server: `http://127.0.0.1:${server.address().port}`, caPem: "" };
  const text = kubeconfigText(endpoint, [{ context: "hub", user: "bot", token: "token" }], "hub");
  const file = writeTemporaryFile(
    t,
    "kubeconfig",
    text.replace(/"certificate-authority-data": ""/, '"insecure-skip-tls-verify": true'),
  );
  const connection = await connect({ kind: "kubeconfig", file, context: null }, clock);
  t.after(() => {
    server.close().closeAllConnections();
    return connection.close();
  });
  const http = new ClusterHttp(connection, clock, "test");
  const isSilentAfter = async (path: string) => {
    await http.send({ method: "GET", path, deadlineMs: 10_000 });
    return http.isSilent();
  };
  assert.deepEqual(
    [await isSilentAfter("/hangs"), await isSilentAfter("/"), await isSilentAfter("/hangs")],
    [true, false, true],
  );
  now += 30_000;
  assert.equal(http.isSilent(), false);
});
