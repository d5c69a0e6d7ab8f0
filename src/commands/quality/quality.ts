// `quality`: the last result, the score and the trend of each dataset, and what is in quarantine.
import { defineRead } from "../../core/action.ts";
import { scope } from "../../core/params.ts";
import { isRefusal } from "../../core/refusal.ts";
import { datasetKinds } from "./parts/dataset.ts";
import { findDatasets } from "./parts/find.ts";
import { render } from "./parts/render.ts";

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
