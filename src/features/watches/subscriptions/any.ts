// Tells whether there is anything to watch, so that a bot without watches loads and runs none of their code.
import type { Deps } from "../../../dispatch/deps.ts";

export async function hasWatches({ store, inForce }: Deps): Promise<boolean> {
  return inForce().watches.channels.length > 0 || (await store.watches.all()).length > 0;
}
