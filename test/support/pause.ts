// Between two looks of a test that waits. A loop without it takes a whole core for as long as it waits, from what it waits for too.
import { setTimeout } from "node:timers/promises";

/** Between looks that cost next to nothing. */
export const pause = (): Promise<void> => setTimeout(3);

/** Between looks that ask a server. */
export const longPause = (): Promise<void> => setTimeout(40);
