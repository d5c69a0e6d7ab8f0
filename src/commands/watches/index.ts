// Lists the verbs of watches.
import { mute, unmute } from "./mute.ts";
import { unwatch } from "./unwatch.ts";
import { watch } from "./watch.ts";
import { watches } from "./watches.ts";

export const watchVerbs = { title: "Watches", verbs: [watch, unwatch, watches, mute, unmute] } as const;
