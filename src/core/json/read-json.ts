// Parses all JSON from outside, within limits on its values and depth.
// It counts before it parses, because 15 MB of `{},` would take 1 GB once parsed.
import type { Json } from "./json.ts";

export interface JsonLimits {
  /** Counted as commas and opening brackets, so an empty list or map counts twice. */
  readonly maxValues: number;
  readonly maxDepth: number;
}

/** Twice the depth that a manifest may have. Code that walks a value overflows the stack at a few thousand levels. */
const maxDepth = 200;

/** The limits that docs/operate/sizing.md lists. Above `usual`, use `readLargeJson`, which lets other work run in between. */
export const jsonLimits = {
  usual: { maxValues: 200_000, maxDepth },
  /** Its values are walked several times. Templates and manifests are strings, and count as one value each. */
  helmRelease: { maxValues: 100_000, maxDepth },
  /** 4 MB of Prometheus samples are 700,000 values. */
  outsideSystem: { maxValues: 1_000_000, maxDepth },
  /** 20,000 alerts with 60 labels and annotations each. */
  alerts: { maxValues: 1_500_000, maxDepth },
  /** Twice a page of 1,000 pods with 1,000 values each. */
  cluster: { maxValues: 2_000_000, maxDepth },
  /** For JSON that is never walked. Kubernetes stores up to 10,000 levels, and one such object must not stop a watch. */
  clusterAnyDepth: { maxValues: 2_000_000, maxDepth: 10_100 },
} as const satisfies Record<string, JsonLimits>;

/** Like the second argument of `JSON.parse`. `source` is the original text of a number or string. */
export type Reviver = (key: string, value: unknown, context?: { readonly source?: string }) => unknown;

/** `problem` completes "The body …". It quotes nothing of the text, which may hold a credential. */
export interface JsonProblem {
  readonly kind: "invalid" | "over-limit";
  readonly problem: string;
  readonly limit?: "values" | "depth";
  /** "line 3 column 7", where the parser names a place. */
  readonly position?: string;
}

export type JsonResult = { readonly kind: "json"; readonly value: Json } | JsonProblem;

export function readJson(text: string, limits: JsonLimits = jsonLimits.usual, reviver?: Reviver): JsonResult {
  const overLimit = checkJsonLimits(text, limits);
  if (overLimit !== null) return overLimit;
  try {
    return { kind: "json", value: JSON.parse(text, reviver) as Json };
  } catch (error) {
    const position = /line \d+ column \d+/.exec(String(error))?.[0];
    return position === undefined ? notJson : { ...notJson, position };
  }
}

export const notJson: JsonProblem = { kind: "invalid", problem: "is not JSON" };

/** For callers that treat text over the limits like any other text that is not JSON. */
export function tryJson(text: string, limits?: JsonLimits, reviver?: Reviver): Json | undefined {
  const read = readJson(text, limits, reviver);
  return read.kind === "json" ? read.value : undefined;
}

/** Checks the limits without parsing, for text that a library is going to parse. */
export function checkJsonLimits(text: string, limits: JsonLimits = jsonLimits.usual): JsonProblem | null {
  return countJson(text, { at: 0, values: 1, depth: 0 }, { ...limits, until: text.length });
}

export interface JsonCount {
  at: number;
  values: number;
  depth: number;
}

export const chars = { quote: 34, comma: 44, backslash: 92, list: 91, listEnd: 93, map: 123, mapEnd: 125 } as const;

/** Advances `count` to `until`. Invalid JSON is counted correctly up to its first error, where a parser stops. */
export function countJson(
  text: string,
  count: JsonCount,
  { maxValues, maxDepth, until }: JsonLimits & { readonly until: number },
): JsonProblem | null {
  let { at, values, depth } = count;
  for (; at < until && values <= maxValues && depth <= maxDepth; at += 1) {
    const char = text.charCodeAt(at);
    if (char === chars.quote) at = endOfString(text, at);
    else if (char === chars.comma) values += 1;
    else if (char === chars.listEnd || char === chars.mapEnd) depth -= 1;
    else if (char === chars.list || char === chars.map) {
      values += 1;
      depth += 1;
    }
  }
  Object.assign(count, { at, values, depth });
  if (depth > maxDepth)
    return { kind: "over-limit", limit: "depth", problem: `is nested deeper than ${maxDepth} levels` };
  if (values <= maxValues) return null;
  return {
    kind: "over-limit",
    limit: "values",
    problem: `has more than ${maxValues.toLocaleString("en")} JSON values`,
  };
}

/** The index of the closing quote, or the text's length. */
export function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end !== -1; end = text.indexOf('"', end + 1)) {
    let before = end - 1;
    while (text.charCodeAt(before) === chars.backslash) before -= 1;
    if ((end - before) % 2 === 1) return end;
  }
  return text.length;
}
