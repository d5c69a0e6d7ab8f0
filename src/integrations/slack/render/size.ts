// Measures the size of Slack blocks for Slack's limit.
import type { KnownBlock } from "@slack/types";

/** Characters of the blocks' JSON, and bytes where text is not Latin: whichever is more counts against the limit. */
export function blocksSize(blocks: readonly KnownBlock[]): number {
  return Buffer.byteLength(JSON.stringify(blocks), "utf8");
}
