// Defines the config keys `clusterLabel` and `clusterAliases`, shared by outside systems and the alert webhook.

import { mapAt } from "../json/json.ts";
import * as s from "./settings.ts";

/** Long enough for an ARN. Zipkin's queries can't quote a space or an equals sign. */
const aliasPattern = /^[\w.:/@-]{1,200}$/;

const clusterAliases = s.map(
  "Values of the cluster label that are not a cluster's name, each with the cluster that it means.",
  s.text("A cluster.", { examples: ["production"] }),
  {
    check: (written) =>
      Object.keys(mapAt(written))
        .filter((value) => !aliasPattern.test(value))
        .map((actual) => ({ path: [actual], message: "An alias has letters, digits and _ . : / @ - only.", actual })),
  },
);

const defineClusterKeys = (pattern: string, example: string) => ({
  clusterLabel: s.kind<string>({ type: "string", pattern })(
    "The label, field or variable that names the cluster. Default: `cluster` where `clusterAliases` is set. With neither key, queries get no cluster matcher.",
    { examples: [example] },
  ),
  clusterAliases,
});

/** For Prometheus's labels and Grafana's variables. */
export const clusterLabelKeys = defineClusterKeys("^[A-Za-z_][A-Za-z0-9_]{0,127}$", "cluster");
/** For fields of logs and attributes of spans, whose names may have dots. */
export const clusterFieldKeys = defineClusterKeys("^[A-Za-z_][A-Za-z0-9_.-]{0,127}$", "k8s.cluster.name");
