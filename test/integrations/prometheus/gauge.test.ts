// Tests Prometheus as a gauge, opened through the external system interface.
import assert from "node:assert/strict";
import { test } from "node:test";
import { prometheus } from "../../../src/integrations/prometheus/index.ts";
import { openedOn } from "../../contracts/systems.ts";

const answer = (resultType: string, result: unknown) => ({
  status: 200,
  body: { status: "success", data: { resultType, result } },
});

for (const [what, given, expected] of [
  [
    "a value for each series",
    answer("vector", [{ value: [1, "0.5"] }, { value: [1, "NaN"] }, { histogram: [] }]),
    [0.5, Number.NaN, Number.NaN],
  ],
  ["a scalar", answer("scalar", [1, "2"]), [2]],
  ["no series", answer("vector", []), []],
  ["a range", answer("matrix", [{ values: [1, 2].map((second) => [second, "1"]) }]), "bad-argument"],
  ["a wrong query", { status: 400, body: { error: "parse error" } }, "bad-argument"],
  ["a server that is down", { status: 503 }, "target-unreachable"],
] as const)
  test(`the gauge tells ${what}`, async (t) => {
    const { api, instance } = await openedOn(t, prometheus);
    api.failNext("GET", given);
    const values = (await instance.gauge?.values("up", 5_000)) ?? assert.fail();
    assert.deepEqual("code" in values ? values.code : values, expected);
    assert.equal(api.calls[0]?.query.get("time"), "5");
  });
