// Checks whether External Secrets has refreshed a Secret since the bot asked it to.
import { type JsonObject, textAt } from "../../core/json/json.ts";
import { formatTarget, isSynced, syncProblem, targetSecretName } from "../external-secrets.ts";
import { findCondition } from "../find-condition.ts";
import type { Judge } from "./judge.ts";

/** The version is a hash of the annotations, so a periodic refresh neither counts as ours nor voids an approval. */
export const syncState = (external: JsonObject) => ({
  version: textAt(external, "status", "syncedResourceVersion"),
  isFailing: textAt(findCondition(external, "Ready"), "status") === "False",
});

export const refreshed: Judge = {
  name: "secret-refreshed",
  read(object, before) {
    const name = targetSecretName(object);
    const { version, isFailing } = syncState(object);
    const hasRun = version !== "" && version !== before.version;
    if (hasRun && isSynced(object))
      return { kind: "succeeded", done: 1, total: 1, message: `The ${formatTarget(object)} now matches the store.` };
    const why = syncProblem(object);
    if (hasRun || (isFailing && before.isFailing !== true))
      return { kind: "failed", done: 0, total: 1, message: `External Secrets could not refresh ${name}: ${why}.` };
    // A second failure leaves the status as the first one did.
    const message = `External Secrets has not refreshed ${name} yet.${isFailing ? ` Its last error: ${why}.` : ""}`;
    return { kind: "running", done: 0, total: 1, message };
  },
};
