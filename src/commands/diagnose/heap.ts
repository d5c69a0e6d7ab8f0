// Reads the largest heap that a container's variables and arguments allow a JVM or Node.js.
import { type Json, listAt, textAt } from "../../core/json/json.ts";

export interface Heap {
  /** As written, such as `-Xmx1g`. */
  readonly flag: string;
  readonly bytes: number;
}

const flags = /(?<![\w-])(?:(?:-Xmx|-XX:MaxHeapSize=)(\d+)([kmgtKMGT]?)|--max[-_]old[-_]space[-_]size=(\d+))(?!\w)/g;

/** Null if none is set, or if several differ: which of those counts depends on the image's start script. */
export function heapOf(container: Json): Heap | null {
  const texts = [
    ...listAt(container, "env").map((one) => textAt(one, "value")),
    ...listAt(container, "command"),
    ...listAt(container, "args"),
  ];
  const heaps = [...texts.join(" ").matchAll(flags)].map(([flag, amount, unit, mebibytes]) => ({
    flag,
    bytes: Number(amount ?? mebibytes) * 1024 ** ["", "k", "m", "g", "t"].indexOf(unit?.toLowerCase() ?? "m"),
  }));
  const [first] = heaps;
  return first !== undefined && heaps.every(({ bytes }) => bytes === first.bytes) ? first : null;
}
