// Remembers which of Slack's newer blocks each way of sending refuses, and which an acknowledgement may carry.
// Slack reports nothing about an acknowledgement. If it withdraws a block type and no other call shows that, answers in
// acknowledgements can be lost for up to an hour.
import type { KnownBlock } from "@slack/types";
import type { Clock } from "../../core/ports/clock.ts";
import { hourMs, minuteMs } from "../../core/time/duration.ts";
import { isNewerBlock, olderBlocks } from "./render/older-blocks.ts";

type Blocks = readonly KnownBlock[];

/** "basic": the newer blocks are never sent. */
export type BlockStyle = "auto" | "basic";

export const responseUrl = "response_url";

/** After this time the newer blocks are tried again, so that a workspace that gains or loses a block needs no restart. */
const rememberedMs = hourMs;
/** A fault inside Slack may have nothing to do with the blocks. */
const suspectedMs = 5 * minuteMs;

/** A `way` is a method of the Web API, or `responseUrl`. */
export class BlockSupport {
  readonly #clock: Pick<Clock, "now">;
  readonly #style: BlockStyle;
  /** By way and type. */
  readonly #avoidedUntil = new Map<string, number>();
  /** By type. */
  readonly #acceptedUntil = new Map<string, number>();

  constructor(clock: Pick<Clock, "now">, style: BlockStyle) {
    this.#clock = clock;
    this.#style = style;
  }

  avoids(way: string, blocks: Blocks): boolean {
    const now = this.#clock.now();
    const isAvoided = ({ type }: KnownBlock): boolean => (this.#avoidedUntil.get(`${way} ${type}`) ?? 0) > now;
    return this.#style === "basic" || blocks.some(isAvoided);
  }

  refused(way: string, blocks: Blocks): void {
    this.#avoid(way, blocks, rememberedMs);
  }

  suspected(way: string, blocks: Blocks): void {
    this.#avoid(way, blocks, suspectedMs);
  }

  /** Call this if the older blocks were refused too, so the newer ones were not the reason. */
  forget(way: string, blocks: Blocks): void {
    for (const { type } of blocks) this.#avoidedUntil.delete(`${way} ${type}`);
  }

  takenByUrl(blocks: Blocks): void {
    for (const type of unprovenTypes(blocks)) this.#acceptedUntil.set(type, this.#clock.now() + rememberedMs);
  }

  /**
   * The blocks for the acknowledgement of a command; null if the answer must go by its response_url. Slack never reports
   * that it dropped an acknowledgement, so one carries only types that a response_url has taken lately.
   */
  forAck(blocks: Blocks): Blocks | null {
    const chosen =
      blocks.some(isNewerBlock) && this.avoids(responseUrl, blocks) ? olderBlocks(blocks, "message") : blocks;
    const isAccepted = (type: string): boolean => (this.#acceptedUntil.get(type) ?? 0) > this.#clock.now();
    return unprovenTypes(chosen).every(isAccepted) ? chosen : null;
  }

  #avoid(way: string, blocks: Blocks, forMs: number): void {
    for (const { type } of blocks.filter(isNewerBlock)) {
      this.#avoidedUntil.set(`${way} ${type}`, this.#clock.now() + forMs);
      this.#acceptedUntil.delete(type);
    }
  }
}

/** Slack documents these only for chat.postMessage. */
function unprovenTypes(blocks: Blocks): readonly string[] {
  return blocks.flatMap((block) => {
    if (block.type === "container") return [block.type, ...unprovenTypes(block.child_blocks)];
    return block.type === "table" || isNewerBlock(block) ? [block.type] : [];
  });
}
