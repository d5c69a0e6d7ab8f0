// Reads the first JSON lines of a response body that may never end.
import type { Json } from "../../src/core/json/json.ts";

/** Fewer where the body ends before; then it is left. */
export async function readLines(body: AsyncIterable<Uint8Array>, count: number): Promise<Json[]> {
  let text = "";
  for await (const chunk of body) {
    text += Buffer.from(chunk).toString("utf8");
    if (text.split("\n").length > count) break;
  }
  const lines = text.split("\n").filter((line) => line !== "");
  return lines.slice(0, count).map((line) => JSON.parse(line) as Json);
}
