// Oversized cluster data for the limits benchmark: Helm releases, large lists and a validation log.
import { gzipSync } from "node:zlib";
import { helmSample, revisionSecret } from "../../demo/cluster/seed/helm.ts";
import { cronJob } from "../../demo/cluster/seed/workload.ts";
import { putEndedJob } from "../../demo/quality/ended-job.ts";
import { command, emptyMaps, type Inputs, nested, type Services, times } from "./services.ts";

function release(name: string, values: string, expected: RegExp): Inputs[string] {
  return (around) => {
    const text = `{"name":"${name}","namespace":"web","version":1,"manifest":"","config":${values}}`;
    const data = { release: btoa(gzipSync(text).toString("base64")) };
    const secret = { ...revisionSecret({ name, revision: 1, status: "deployed", objects: [] }), data };
    for (const object of [...helmSample(), secret]) around.testEnv.cluster.objects.put(object);
    return command(around, `helm values ${name} -n web`, expected);
  };
}

const settings = (count: number): string =>
  JSON.stringify(Object.fromEntries(times(count, (index) => [`setting${index}`, `value-${index}`])));

export const helmInputs: Inputs = {
  "helm.too-many-values": release("many", `{"a":${emptyMaps(5_000_000)}}`, /has more than [\d,]+ JSON values/),
  "helm.too-deep": release("deep", `{"a":${nested(5_000)}}`, /nested deeper than 200/),
  "helm.50000-values": release("large", settings(50_000), /Values of/),
  "helm.most-values": release("largest", settings(99_000), /Values of/),
};

/** One page of 500 events, each with this many fields of 50 bytes. */
function events(fields: number, expected: RegExp): Inputs[string] {
  return (around) => {
    const fieldsV1 = Object.fromEntries(
      times(fields, (index) => [`f:a-long-field-of-an-object-in-the-list-${index}`, {}]),
    );
    const items = times(500, (index) => ({
      metadata: { name: `e-${index}`, namespace: "shop", managedFields: [{ manager: "kubelet", fieldsV1 }] },
      involvedObject: { kind: "Pod", name: "checkout", namespace: "shop" },
      reason: "Pulled",
    }));
    const body = JSON.stringify({ kind: "EventList", metadata: {}, items });
    around.testEnv.cluster.failNext({ path: "/api/v1/namespaces/shop/events" }, { status: 200, body });
    return command(around, "events -n shop", expected);
  };
}

export const clusterInputs: Inputs = {
  "cluster.too-large-list": events(2_500, /is larger than 48 MiB/),
  "cluster.largest-list": events(1_980, /Pulled/),
};

function validation(name: string, log: string, expected: RegExp): Inputs[string] {
  return (around: Services) => {
    const { objects } = around.testEnv.cluster;
    const labels = { "countersign.dev/quality": "dbt" };
    const workload = {
      namespace: "shop",
      name,
      image: "registry.example/dbt:1",
      labels,
      restartPolicy: "Never",
    } as const;
    around.served.log = log;
    putEndedJob(objects, objects.put(cronJob(workload, "0 3 1 1 *")), Date.now() - 60_000, 0);
    return command(around, `quality shop/${name}`, expected);
  };
}

export const qualityInputs: Inputs = {
  "quality.too-deep": validation("orders-deep", `{"a":${nested(1_900_000)}}`, /nested deeper than 200/),
  "quality.many-objects": validation("orders-many", '{"a":1}'.repeat(500_000), /The log has no/),
};
