// `quality`: shows the last result, score and trend of each dataset, and which datasets are in quarantine.

import { isRefusal } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { scope } from "../../core/verbs/params.ts";
import { datasetKinds } from "../../features/quality/model/dataset.ts";
import { findDatasets } from "../../features/quality/model/find.ts";
import { render } from "../../features/quality/model/render.ts";

export const quality = defineRead({
  name: "quality",
  usableBy: ["runbooks", "schedules"],
  shows: ["get"],
  summary: "Show the score, trend and gate of each dataset",
  examples: ["quality", "quality reporting", "quality reporting/orders"],
  params: { target: scope({ kinds: datasetKinds, summary: "a cluster, a namespace or a dataset; all if left out" }) },
  needs: ["clusters", "datasets", "clock"],
  async observe(ports, { target }) {
    const found = await findDatasets(ports, target);
    return isRefusal(found) ? found : { ...found, now: ports.clock.now() };
  },
  answer: (found, { target }, { person }) => render({ ...found, zone: person.zone, isOne: target.kind === "object" }),
});
