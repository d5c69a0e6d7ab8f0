// Keeps hidden values out of the verdict of a request, which is stored in the clear and quotes the undos of other requests.
import type { Suspect } from "../../core/records/after-change.ts";
import type { Request } from "../../core/records/request.ts";
import { maskStored } from "../../core/secrets/mask-by-origin.ts";

/** A suspect whose undo spells a hidden value loses its button here. Its own card still offers that undo. */
export function withoutSecretUndos(request: Request): Request {
  const { afterChange } = request;
  if (afterChange?.verdict?.suspects === undefined) return request;

  const suspects = afterChange.verdict.suspects.map(withoutSecretUndo);
  return { ...request, afterChange: { ...afterChange, verdict: { ...afterChange.verdict, suspects } } };
}

function withoutSecretUndo(suspect: Suspect): Suspect {
  const { undoCommand = "", isPartialUndo: _, ...rest } = suspect;
  return maskStored({ command: undoCommand }, () => "").command === undoCommand ? suspect : rest;
}
