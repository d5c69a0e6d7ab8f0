// Tests on Debian's Prometheus that the error share of a gRPC service in Istio counts its failed calls.
import assert from "node:assert/strict";
import { test } from "node:test";
import { requestQueries } from "../../../src/integrations/prometheus/requests.ts";
import { until } from "../../cluster/until.ts";
import { startPrometheus } from "./server.ts";
import { startShop } from "./shop.ts";

/** HTTP status, gRPC status and calls of each hundred. NOT_FOUND is the caller's fault, and a 503 has both marks. */
const answers = [
  ["200", "0", 50],
  ["200", "5", 25],
  ["200", "13", 15],
  ["503", "14", 6],
  ["500", "", 4],
] as const;

const own = 'reporter="destination",destination_workload_namespace="shop",destination_workload="ledger"';
const metrics = (looks: number): string =>
  answers
    .map(
      ([http, grpc, calls]) =>
        `istio_requests_total{${own},response_code="${http}",grpc_response_status="${grpc}"} ${(looks + 1_000) * calls}\n`,
    )
    .join("");

test("failed gRPC calls count once, for a workload and for a namespace", async (t) => {
  const prometheus = await startPrometheus(t, { shop: [await startShop(t, metrics)] });
  for (const workload of ["ledger", null]) {
    const { errors = "" } = requestQueries({ namespace: "shop", workload } as never, ["istio_requests_total"]);
    const share = await until({ what: "Prometheus has samples", withinMs: 60_000 }, async () => {
      const answer = await fetch(`${prometheus}/api/v1/query?${new URLSearchParams({ query: errors })}`);
      return JSON.parse(await answer.text()).data.result[0]?.value[1];
    });
    assert.equal(Number(share).toFixed(3), "0.250");
  }
});
