// A node:test reporter that writes one JSON line for each result, for the runner to read.
import type { TestEvent } from "node:test/reporters";
import { inspect } from "node:util";

export type ReportLine =
  | { readonly kind: "test"; readonly status: "passed" | "failed" | "skipped" }
  | { readonly kind: "failure"; readonly title: string; readonly error: string }
  /** A suite of a shard, or a process of `node --test`. Both are named after their file. */
  | { readonly kind: "file"; readonly file: string; readonly passed: boolean }
  /** Missing where the process died. */
  | { readonly kind: "end" };

// biome-ignore lint/style/noDefaultExport: node:test loads a reporter by its default export.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const titles: string[] = [];
  for await (const event of events) {
    if (event.type === "test:start") titles.splice(event.data.nesting, titles.length, event.data.name);
    for (const line of linesOf(event, titles)) yield `${JSON.stringify(line)}\n`;
  }
  yield `${JSON.stringify({ kind: "end" } satisfies ReportLine)}\n`;
}

function* linesOf(event: TestEvent, titles: readonly string[]): Generator<ReportLine> {
  // Under `node --test`, the events from inside a file carry `entryFile`, and those about the file do not.
  if (event.type === "test:complete" && event.data.nesting === 0 && !("entryFile" in event.data))
    yield { kind: "file", file: event.data.name, passed: event.data.details.passed };
  if (event.type !== "test:pass" && event.type !== "test:fail") return;
  const isSkipped = event.data.skip !== undefined || event.data.todo !== undefined;
  if (event.data.details.type !== "suite")
    yield { kind: "test", status: isSkipped ? "skipped" : event.type === "test:pass" ? "passed" : "failed" };
  if (event.type === "test:pass" || event.data.todo !== undefined) return;
  const { error } = event.data.details;
  if ("failureType" in error && error.failureType === "subtestsFailed") return;
  const title = [...titles.slice(0, event.data.nesting), event.data.name].join(" > ");
  yield {
    kind: "failure",
    title,
    error: typeof error.cause === "string" ? error.cause : inspect(error.cause ?? error),
  };
}
