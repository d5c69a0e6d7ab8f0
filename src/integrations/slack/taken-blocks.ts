// Remembers which of Slack's newer blocks it has taken as the answer to a command.
// Slack documents them only for chat.postMessage. It never reports that it dropped an acknowledgement, so they go into
// one only after a response_url, which has a fallback, has taken them.
import type { KnownBlock } from "@slack/types";

const newerTypes: readonly string[] = ["table"];

export class TakenBlocks {
  readonly #untried = new Set(newerTypes);

  add(blocks: readonly KnownBlock[]): void {
    for (const { type } of blocks) this.#untried.delete(type);
  }

  hasAll(blocks: readonly KnownBlock[]): boolean {
    return !blocks.some(({ type }) => this.#untried.has(type));
  }
}
