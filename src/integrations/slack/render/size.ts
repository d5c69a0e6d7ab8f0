// Measures the size of Slack blocks for Slack's limit.
import type { KnownBlock } from "@slack/types";

/** The larger of the JSON's characters and bytes counts against the limit, so this counts bytes. */
export function blocksSize(blocks: readonly KnownBlock[]): number {
  return Buffer.byteLength(JSON.stringify(blocks), "utf8");
}
