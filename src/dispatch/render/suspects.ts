// Renders the changes that may have done a harm, with the undo of each.

import { type Button, type Part, person, time } from "../../core/messages/message.ts";
import type { Suspect } from "../../core/records/after-change.ts";
import { counted } from "../../core/text/plural.ts";

const maxShown = 6;

export const suspectName = ({ title = "", key, userId }: Suspect): string =>
  userId === undefined ? title : `${title} (${key})`;

/** Keeps only the time of each change that not all members of the channel may see. */
export const suspectsIn = (suspects: readonly Suspect[], channelId: string | null): readonly Suspect[] =>
  suspects.map((one) => (channelId !== null && one.shownIn.includes(channelId) ? one : anonymous(one)));

export const anonymous = ({ at }: Suspect): Suspect => ({ at, key: "", shownIn: [] });

export function suspectParts(suspects: readonly Suspect[], requesters: "mentioned" | "left out"): readonly Part[] {
  if (suspects.length === 0) return [];
  const lines = suspects.slice(-maxShown).flatMap((suspect) => {
    const { at, title, userId } = suspect;
    const by = userId !== undefined && requesters === "mentioned" ? [", by ", person(userId)] : [];
    return [
      "\n",
      time(at),
      ` · ${title === undefined ? "A change that is not shown here" : suspectName(suspect)}`,
      ...by,
    ];
  });
  const earlier = suspects.length - maxShown;
  const more = earlier > 0 ? `, after ${counted(earlier, "earlier change")}` : "";
  const heading = suspects.length === 1 ? "The trouble began after:" : `Possible causes, oldest first${more}:`;
  return [{ kind: "text", text: [heading, ...lines] }];
}

/** Each button requests the undo for whoever presses it. */
export const suspectButtons = (suspects: readonly Suspect[]): readonly Button[] =>
  suspects.slice(-maxShown).flatMap(({ key, undoCommand, isPartialUndo }): readonly Button[] =>
    undoCommand === undefined
      ? []
      : [
          {
            action: "run-command",
            label: `Undo ${isPartialUndo ? "a part of " : ""}${key}`,
            value: `${undoCommand} because ${key} may have made things worse`,
          },
        ],
  );
