// Gives the app the files of a submitted form as Slack does: whole, with author and download address.
// Source: `UploadedFile` in Bolt's types of a view's state.
import type { SlackContext } from "../context.ts";
import { objOf, objsOf, textOf } from "../read.ts";
import type { Obj } from "../records.ts";
import { fileJson } from "../wire.ts";

/** A person's client names files by id. Returns null if one of them is not that person's upload. */
export function withWholeFiles(inside: SlackContext, userId: string, values: Obj): Obj | null {
  const sent: Record<string, Record<string, unknown>> = {};
  for (const [blockId, block] of Object.entries(values)) {
    const inBlock: Record<string, unknown> = { ...objOf(block) };
    for (const [actionId, value] of Object.entries(inBlock)) {
      if (objOf(value).type !== "file_input") continue;
      const files = objsOf(objOf(value).files).map(({ id }) => handIn(inside, userId, textOf(id)));
      if (files.includes(null)) return null;
      inBlock[actionId] = { type: "file_input", files };
    }
    sent[blockId] = inBlock;
  }
  return sent;
}

/** Files in a form are shared in no channel, and the app may read them all the same. */
function handIn(inside: SlackContext, userId: string, id: string): Obj | null {
  const file = inside.state.files.get(id);
  if (file?.user !== userId) return null;
  inside.state.putFile({ ...file, isInForm: true });
  return fileJson(inside, file);
}
