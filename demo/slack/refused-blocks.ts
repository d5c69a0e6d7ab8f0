// Refuses the types of blocks that `setApp({ refusedBlocks })` names, as a workspace would that does not have them.
import { jsonArg } from "./content.ts";
import type { SlackContext } from "./context.ts";
import { objOf, objsOf, textOf } from "./read.ts";
import type { Obj } from "./records.ts";

/** Slack's complaints about the `blocks`, `view` or `message` of a call; empty if it has none of these types. */
export function refusedBlocksIn(inside: SlackContext, args: Obj): readonly string[] {
  const { refusedBlocks } = inside.app();
  if (refusedBlocks.length === 0) return [];
  const blocks = objsOf(jsonArg(args.blocks) ?? objOf(jsonArg(args.view ?? args.message)).blocks);
  const at = args.view === undefined ? "/blocks" : "/view/blocks";
  return blocks.flatMap(({ type }, index) =>
    refusedBlocks.includes(textOf(type))
      ? [`unsupported type: ${textOf(type)} [json-pointer:${at}/${index}/type]`]
      : [],
  );
}
