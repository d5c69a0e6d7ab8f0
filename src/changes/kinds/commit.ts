// The lifecycle of a commit. As a pull request, it changes nothing until it is merged.

import { awaitsMerge, isUnmerged, type Request } from "../../core/records/request.ts";
import type { ChangeKind } from "./kind.ts";

export const commitKind: ChangeKind = {
  buttons: () => null,
  cancelLabel,
};

function cancelLabel(request: Request): string | null {
  if (isUnmerged(request)) return "Cancel";
  // The objects that were changed beside the pull request stay as they are.
  return awaitsMerge(request) ? "Close the pull request" : null;
}
