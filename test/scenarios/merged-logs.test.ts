// Tests the logs of several pods and containers, from a pasted line to the answer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { collectNewest } from "../../src/commands/cluster/logs/merge.ts";
import { searchLog } from "../../src/commands/cluster/logs/read-source.ts";
import { cleanLog } from "../../src/core/text/stamped-log.ts";
import { podRedactor } from "../../src/kubernetes/pod-output.ts";
import { sendCommand } from "../support/chat.ts";
import { JumpClock } from "../support/jump-clock.ts";
import { sharedTestEnv } from "../support/shared-test-env.ts";
import { ana, dev } from "../support/test-env.ts";

const denials = [{ container: "proxy" }, { target: "*/ledger-1" }, { target: "*/payments" }].map(
  (args, at) =>
    `    - ${JSON.stringify({ name: `no-${at}`, when: { verbs: "logs", subjects: dev, args }, deny: "No." })}\n`,
);
const testEnv = await sharedTestEnv({ config: (text) => text.replace("\n  rules:\n", `$&${denials.join("")}`) });
const { cluster } = testEnv;
const containers = ["app", "proxy"].map((name) => ({ name, image: "registry.test/app:v1" }));
for (const name of ["ledger-0", "ledger-1"])
  cluster.objects.put({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "shop", labels: { tier: "books" } },
    spec: { containers },
    status: {
      phase: "Running",
      containerStatuses: containers.map((one) => ({ ...one, ready: true, restartCount: 0, state: { running: {} } })),
    },
  });
const clock = new JumpClock();
await testEnv.startBot({ clock });
const write = (name, container, ...lines) => {
  for (const line of lines) cluster.writeLog({ namespace: "shop", name, container }, line);
};
const say = (line, user = ana) => {
  clock.jump(3_000);
  return sendCommand(testEnv, user, line);
};
const key = ["BEGIN", "END"].map((word) => `-----${word} PRIVATE KEY-----`).toSpliced(1, 0, "MIIEvQIBADANBg");
write("ledger-0", "app", "mark one", "password=Zq7hunter2x", ...key);
write("ledger-0", "proxy", "mark two");
write("ledger-1", "app", "mark three", '{"unexpected_list": ["row-1"]}', ...Array(300).fill("filler of the log"));

for (const [line, expected] of [
  ["kubectl logs ledger-0 --all-containers | grep two", /^1 of \d+ lines matches.*\[ledger-0\/proxy\] mark two/s],
  ["kubectl logs ledger-0 | grep two", /Not read: proxy in this pod/],
  ["kubectl logs -l tier=books --tail=-1 | grep -c ^mark", /^3 of \d+ lines match/],
  ["kubectl logs -l tier=books -n shop | grep mark | tail -1", /^(?!.*mark one).*mark three/s],
  ["logs -l tier=books | grep ledger-1/", /^0 of .*Searched: \d+ lines of 4 containers in 2 pods\. Not searched: /s],
  [
    "kubectl logs -l 'tier in (books)' -c proxy --prefix=true --timestamps",
    /\[pod\/ledger-0\/proxy\] \d{4}-\S+Z mark two/,
  ],
  ["kubectl -n shop logs -l tier=books --since-time=2020-01-01T10:00:30Z --tail 1", /Period: 1 Jan.*2020/],
  ["logs -l tier=none -n shop", /No pod matches tier=none in shop/],
  ["logs -l tier=books -p", /has not restarted/],
  ["logs svc/cart --tail 1", /\[cart-0\/cart\]/],
  ["logs checkout", /5 containers in 5 pods.*ended with an error.*main\.go/s],
])
  test(line, async () => assert.match(await say(line), expected));

test("a long answer comes as a file", async () => {
  assert.match(await say("logs -l tier=books --tail -1"), /The full text is in/);
});

test("Guarantee (secrets): A search in the logs of several pods can't match a hidden value", async () => {
  for (const guess of ["Zq7hunter", "MIIEvQ", "row-1"]) {
    assert.match(await say(`logs -l tier=books --timestamps | grep -c ${guess}`), /^0 of /);
    assert.match(await say(`logs -l tier=books --grep ${guess}`), /no matching lines/);
  }
});

test("Guarantee (policy): A selector reads no log that a rule denies for its pod, workload or container", async () => {
  cluster.forgetRequests();
  assert.match(await say("logs -l tier=books", dev), /mark one.*3 containers that the policy denies you/s);
  const { labels } = cluster.objects
    .list("Pod", "shop")
    .find(({ metadata }) => /^payments-/.test(metadata.name)).metadata;
  assert.match(await say(`logs -l pod-template-hash=${labels["pod-template-hash"]}`, dev), /policy denies you/);
  assert.equal(cluster.requests().filter(({ path }) => /\/log\b/.test(path)).length, 1);
});

test("lines keep their times where redaction joins some", async () => {
  const { lines } = await searchLog(
    cleanLog({ text: ["a", ...key, "a", "b"].join("\n"), stamps: [..."012345"] }, podRedactor({})),
    null,
  );
  assert.equal(lines.map(({ stamp }) => stamp).join(""), "0145");
});

test("lines are merged by time in any zone, each source keeps its order, and the newest stay", () => {
  const newest = collectNewest(4);
  const add = (label, times) =>
    newest.add(
      label,
      Object.entries(times).map(([text, time]) => ({ text, stamp: `2026-01-01T${time}` })),
    );
  add("x", { a: "09:00:00Z", c: "10:00:00.000002Z", d: "10:00:00Z" });
  add("y", { b: "11:00:00.000001+01:00", e: "10:00:01Z" });
  assert.equal(
    newest
      .lines()
      .map(({ text }) => text)
      .join(""),
    "bcde",
  );
});
