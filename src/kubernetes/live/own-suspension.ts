// Finds the bot's own suspension of an app. Its record alone is no proof, because that can outlast the suspension.

import { canonicalJson } from "../../core/json/digest.ts";
import { at } from "../../core/json/json.ts";
import { fullName } from "../../core/kube/kube.ts";
import type { HeldField } from "../../core/ports/past-changes.ts";
import type { Live } from "./live.ts";

/** The bot's own suspension of the object, while the object still shows it. */
export const findSuspension = ({ object, ref }: Live, held: readonly HeldField[]): HeldField | undefined =>
  held.find(
    (hold) =>
      fullName(hold.object) === fullName(ref) &&
      hold.object.uid === ref.uid &&
      canonicalJson(at(object, ...hold.field) ?? null) === canonicalJson(hold.during),
  );
