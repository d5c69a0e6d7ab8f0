// `--shard I/N`: splits a run among N machines, of which each runs one part.
import { formatCount } from "./format.ts";

export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly count: number;
}

export const shardUsage = "--shard I/N   only the Ith of N parts, such as 2/4; together they run each file once";

/** Without a text, the whole run. Throws a sentence for the user. */
export function parseShard(text = "1/1"): Shard {
  const [, index = 0, count = 0] = /^(\d{1,6})\/(\d{1,6})$/.exec(text)?.map(Number) ?? [];
  if (index < 1 || index > count) throw new Error(`--shard takes I/N with I from 1 to N, such as 2/4, not "${text}".`);
  return { index, count };
}

export const formatShard = ({ index, count }: Shard): string => `${index}/${count}`;

/** Takes every Nth item, so that the costly files of one folder go to different shards. */
export function takeShard<T>(items: readonly T[], { index, count }: Shard): readonly T[] {
  return items.filter((_, place) => place % count === index - 1);
}

/** The same in whatever order the files were named. Throws a sentence for the user if the shard gets none. */
export function filesOfShard(files: readonly string[], shard: Shard): readonly string[] {
  if (shard.count === 1) return files;

  const all = [...new Set(files)].toSorted();
  const own = takeShard(all, shard);
  if (own.length === 0) throw emptyShardError(shard, formatCount(all.length, "file"));
  return own;
}

export function emptyShardError(shard: Shard, total: string): Error {
  return new Error(`Shard ${formatShard(shard)} would run nothing: the run has only ${total}. Use fewer shards.`);
}
