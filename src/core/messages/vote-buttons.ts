// Finds and rewrites the values of the buttons that open a vote form: `REQUEST:VERSION`, and `:TOKEN` in a private answer.
import type { Button, Message, Part, Piece } from "./message.ts";
import { allButtons, listLeaves, mapLeaves } from "./pieces.ts";

const opensVote = ({ action }: Button): boolean => action === "open-approve" || action === "open-deny";

export function voteButtonValues({ parts }: Message): readonly string[] {
  const pieces = listLeaves(parts.flatMap((part) => (part.kind === "list" ? part.rows.flat() : [part])));
  const buttons = pieces.flatMap((piece) => (piece.kind === "buttons" ? allButtons(piece) : []));
  return [...new Set(buttons.filter(opensVote).map(({ value }) => value))];
}

export function mapVoteValues(message: Message, map: (value: string) => string): Message {
  const mapAll = (buttons: readonly Button[]): readonly Button[] =>
    buttons.map((button) => (opensVote(button) ? { ...button, value: map(button.value) } : button));
  const mapPieces = (pieces: readonly Piece[]): readonly Piece[] =>
    mapLeaves(pieces, (leaf) => [
      leaf.kind === "buttons"
        ? { ...leaf, buttons: mapAll(leaf.buttons), ...(leaf.more === undefined ? {} : { more: mapAll(leaf.more) }) }
        : leaf,
    ]);
  const parts = message.parts.flatMap((part): readonly Part[] =>
    part.kind === "list" ? [{ ...part, rows: part.rows.map(mapPieces) }] : mapPieces([part]),
  );
  return { ...message, parts };
}

/** Removes the tokens from a message that stays in a conversation, where anyone with the bot's token can read it. */
export function withoutButtonTokens(message: Message): Message {
  return voteButtonValues(message).length === 0
    ? message
    : mapVoteValues(message, (value) => value.split(":", 2).join(":"));
}
