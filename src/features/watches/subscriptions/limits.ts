// Limits the number of watches. Each source has its own limit, so that annotations can't use up those of commands.
import type { Watch } from "../../../core/records/watch.ts";
import { type Refusal, refuse } from "../../../core/refusal.ts";

export const maxFromCommands = 2_000;
/** This limit also applies to one person's watches `until healthy`. */
export const maxInChannel = 200;
export const maxAnnotated = 2_000;
/** At most this many ineffective annotations are kept for `watches` to show. */
export const maxIgnored = 100;

export function checkLimits(stored: readonly Watch[], wanted: readonly Watch[]): Refusal | null {
  const fromCommands = stored.filter(({ source }) => source === "command");
  const added = wanted.filter(({ id }) => !fromCommands.some((watch) => watch.id === id));
  const inChannel = fromCommands.filter(({ channelId }) => channelId === wanted[0]?.channelId);
  const hint = "Watch a namespace or a label in place of many workloads. To see what can end: `/ops watches`";
  if (added.length === 0) return null;
  if (inChannel.length + added.length > maxInChannel)
    return refuse("too-many-watches", `A channel or a person can have at most ${maxInChannel} watches.`, hint);
  if (fromCommands.length + added.length > maxFromCommands)
    return refuse("too-many-watches", `Commands can begin at most ${maxFromCommands} watches in all.`, hint);
  return null;
}
