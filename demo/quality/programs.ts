// Generates the logs of the data team's Jobs: last night's failed load, and validations of the earlier loads.
import type { Output, Program } from "../cluster/controllers/context.ts";
import { asString, at } from "../cluster/json.ts";
import type { KubeObject } from "../cluster/object.ts";
import type { ObjectAccess } from "../cluster/objects.ts";

const program = "app.kubernetes.io/name";

const createdAt = ({ metadata }: KubeObject): string => metadata.creationTimestamp ?? "";

export const dataProgram: Program = (pod, objects) => {
  const name = `${pod.metadata.namespace}/${pod.metadata.labels?.[program]}`;
  if (name === "data/nightly-load") return at(pod, "status", "phase") === "Failed" ? failedLoad : undefined;
  if (name === "reporting/orders") return orders(pod, isLoaded(objects, createdAt(pod)));
  return name === "reporting/customers" ? customers(pod) : undefined;
};

const failedLoad: Output = {
  exitCode: 1,
  lines: [
    "INFO loading orders from postgres.data.svc, 18204 rows expected",
    "INFO copied 9000 rows",
    "ERROR load of orders failed after 9000 of 18204 rows: the database was restarting",
  ],
};

/** Whether the last load that had ended by then ended well. */
function isLoaded(objects: ObjectAccess, then: string): boolean {
  const [last] = objects
    .list("Job", "data")
    .filter((job) => job.metadata.name.startsWith("nightly-load-") && createdAt(job) <= then)
    .filter((job) => at(job, "status", "active") === undefined)
    .toSorted((a, b) => createdAt(b).localeCompare(createdAt(a)));
  return last === undefined || asString(at(last, "status", "completionTime")) !== "";
}

const printed = (result: object): readonly string[] => JSON.stringify(result, null, 2).split("\n");

/** As Great Expectations prints it. */
function orders(pod: KubeObject, isWhole: boolean): Output {
  const expect = (type: string, column?: string, unexpected = 0) => ({
    success: unexpected === 0,
    expectation_config: { type: `expect_${type}`, kwargs: { column }, severity: "critical" },
    result: column === undefined ? {} : { unexpected_count: unexpected },
  });
  const results = [
    expect("table_row_count_to_be_between", undefined, isWhole ? 0 : 1),
    expect("column_values_to_not_be_null", "total", isWhole ? 0 : 412),
    ...["id", "customer_id", "placed_at"].map((column) => expect("column_values_to_not_be_null", column)),
    expect("column_values_to_be_unique", "id"),
    expect("column_values_to_be_in_set", "currency"),
    expect("column_values_to_be_between", "total"),
  ];
  const statistics = { evaluated_expectations: results.length };
  const result = { success: isWhole, results, statistics, meta: { run_id: { run_time: createdAt(pod) } } };
  return { lines: ["Validating orders", ...printed(result)], exitCode: isWhole ? 0 : 1 };
}

/** As dbt writes it. */
function customers(pod: KubeObject): Output {
  const tests = [
    "unique_customers_id",
    "not_null_customers_id",
    "not_null_customers_country",
    "unique_customers_email",
  ];
  const results = [
    ...tests.map((name) => ({ unique_id: `test.shop.${name}.0`, status: "pass", failures: 0 })),
    { unique_id: "test.shop.not_null_customers_phone.0", status: "warn", failures: 12 },
  ];
  const metadata = {
    dbt_schema_version: "https://schemas.getdbt.com/dbt/run-results/v6.json",
    generated_at: createdAt(pod),
  };
  return { lines: ["Done. PASS=4 WARN=1 ERROR=0 SKIP=0 TOTAL=5", JSON.stringify({ metadata, results })], exitCode: 0 };
}
