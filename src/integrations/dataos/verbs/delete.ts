// `dataos delete`: deletes a resource, unless DataOS finds that another depends on it.
import { isRefusal } from "../../../core/refusal.ts";
import { formatRefPhrase, refParams, refText } from "../ref.ts";
import { displayValueAt, fingerprintOf } from "../resource.ts";
import { checkGrantsNoAccess } from "../rights.ts";
import { system } from "../system.ts";
import { apiKeyNote, loadResource, risk, withCanonicalRef } from "./parts.ts";

const refSpec = { verb: "delete" };
const typesWithData = ["database", "volume", "lakehouse", "bundle", "secret", "instance-secret"];

export const remove = withCanonicalRef(
  refSpec,
  system.change({
    name: "dataos delete",
    intent: "delete",
    usableBy: ["agents", "runbooks", "schedules"],
    stops: false,
    schema: 1,
    summary: "Delete a resource",
    examples: ["dataos delete -t workflow -w public -n churn-features because it is replaced"],
    params: refParams,
    observe: async (dataos, args, commandContext) => {
      const loaded = await loadResource(dataos, args, commandContext, refSpec);
      return isRefusal(loaded) ? loaded : (checkGrantsNoAccess(loaded.live) ?? loaded);
    },
    decide: ({ ref, live }) => {
      const risks = [
        risk("deletion", "high", `The ${formatRefPhrase(ref)} is deleted.`),
        ...(typesWithData.includes(ref.type)
          ? [risk("data-loss", "high", `What the ${ref.type} holds may be lost.`)]
          : []),
      ];
      return {
        title: `Delete the DataOS ${formatRefPhrase(ref)}`,
        effect: "delete",
        on: refText(ref),
        input: {},
        before: { owner: displayValueAt(live, "owner"), fingerprint: fingerprintOf(live) },
        counts: { operation: "delete" },
        notes: ["DataOS refuses this while another resource depends on it.", apiKeyNote],
        undo: { kind: "none", because: "The bot keeps no copy. Only its manifest can create it again." },
        plan: { risks },
      };
    },
  }),
);
