// Short sleeps between the polls of a waiting test.
// Without them a loop takes a whole core away from the work that it waits for.
import { setTimeout } from "node:timers/promises";

/** Between looks that cost next to nothing. */
export const pause = (): Promise<void> => setTimeout(3);

/** Between looks that ask a server. */
export const longPause = (): Promise<void> => setTimeout(40);
