// A node:test reporter that writes one JSON line for each result, for the runner to read.
import { relative } from "node:path";
import type { TestEvent } from "node:test/reporters";
import { inspect } from "node:util";

export type ReportLine =
  | { readonly kind: "test"; readonly status: "passed" | "failed" | "skipped" }
  /** A test of a guarantee that passed. */
  | { readonly kind: "guarantee"; readonly file: string; readonly name: string }
  | {
      readonly kind: "failure";
      readonly file: string;
      readonly title: string;
      readonly error: string;
      /** False for a time-out, a cancelled test, and a failed hook, import or process. */
      readonly isThrownByTest: boolean;
    }
  /** A suite of a shared process, or a process of `node --test`. Both are named after their file. */
  | { readonly kind: "file"; readonly file: string; readonly passed: boolean }
  /** Missing where the file's own process died. */
  | { readonly kind: "file-end"; readonly file: string }
  /** Missing where the process died. */
  | { readonly kind: "end" };

type DataOf<Type extends TestEvent["type"]> = Extract<TestEvent, { type: Type }>["data"];

// biome-ignore lint/style/noDefaultExport: node:test loads a reporter by its default export.
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const titles: string[] = [];
  for await (const event of events) {
    if (event.type === "test:start") titles.splice(event.data.nesting, titles.length, event.data.name);
    for (const line of linesOf(event, titles)) yield `${JSON.stringify(line)}\n`;
  }
  yield `${JSON.stringify({ kind: "end" } satisfies ReportLine)}\n`;
}

function linesOf(event: TestEvent, titles: readonly string[]): Iterable<ReportLine> {
  switch (event.type) {
    case "test:pass":
      return passLines(event.data, titles);
    case "test:fail":
      return failLines(event.data, titles);
    case "test:complete":
      return fileLines(event.data);
    case "test:summary":
      return event.data.file === undefined ? [] : [{ kind: "file-end", file: relative(".", event.data.file) }];
    case "test:diagnostic":
      return uncaughtLines(event.data);
    default:
      return [];
  }
}

/** Under `node --test`, the events from inside a file carry `entryFile`, and those about the file do not. */
function entryFileOf(data: object): string | undefined {
  return "entryFile" in data ? relative(".", String(data.entryFile)) : undefined;
}

const isSkipped = ({ skip, todo }: DataOf<"test:pass" | "test:fail">): boolean =>
  skip !== undefined || todo !== undefined;

function* fileLines(data: DataOf<"test:complete">): Generator<ReportLine> {
  if (data.nesting > 0 || entryFileOf(data) !== undefined) return;
  yield { kind: "file", file: data.name, passed: data.details.passed };
  if (data.details.type === "suite") yield { kind: "file-end", file: data.name };
}

function* passLines(data: DataOf<"test:pass">, titles: readonly string[]): Generator<ReportLine> {
  if (data.details.type !== "suite") yield { kind: "test", status: isSkipped(data) ? "skipped" : "passed" };
  if (data.name.startsWith("Guarantee ("))
    yield { kind: "guarantee", file: entryFileOf(data) ?? titles[0] ?? "", name: data.name };
}

function* failLines(data: DataOf<"test:fail">, titles: readonly string[]): Generator<ReportLine> {
  const { type, error } = data.details;
  if (type !== "suite") yield { kind: "test", status: isSkipped(data) ? "skipped" : "failed" };

  const failureType = "failureType" in error ? error.failureType : undefined;
  if (data.todo !== undefined || failureType === "subtestsFailed") return;

  const path = [...titles.slice(0, data.nesting), data.name];
  const entryFile = entryFileOf(data);
  const isWholeFile = data.nesting === 0 && entryFile === undefined;
  yield {
    kind: "failure",
    file: entryFile ?? path[0] ?? "",
    title: path.join(" > "),
    error: typeof error.cause === "string" ? error.cause : inspect(error.cause ?? error),
    isThrownByTest: failureType === "testCodeFailure" && type !== "suite" && !isWholeFile,
  };
}

/** `node --test` reports an error outside all tests, such as that of a top-level `await`, only as a remark. */
function* uncaughtLines(data: DataOf<"test:diagnostic">): Generator<ReportLine> {
  const file = entryFileOf(data);
  if (file !== undefined && data.message.startsWith("Error: "))
    yield { kind: "failure", file, title: file, error: data.message, isThrownByTest: false };
}
