// The port for tracing spans. Spans describe the bot's work and never contain what people typed.
import type { RequestId } from "../ids.ts";

type SpanName =
  "command" | "vote" | "button" | "plan" | "preview" | "write" | "execution" | "verification" | "recovery";

interface SpanInfo {
  readonly name: SpanName;
  /** The request, if it is known from the start. The span then joins that request's trace, in every process. */
  readonly request: RequestId | null;
  /** Attributes that the bot itself defines, such as verbs, clusters and kinds. */
  readonly about?: Readonly<Record<string, string | number | boolean>>;
}

export interface Spans {
  /** Runs the work in a span and passes on its result or error. It never throws an error of its own. */
  within<T>(span: SpanInfo, work: () => Promise<T>): Promise<T>;
}

/** For when tracing is off. */
export const noSpans: Spans = { within: (_span, work) => work() };
