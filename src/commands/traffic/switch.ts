// `switch`: makes a blue-green switch by changing one label of a Service's selector.

import { draft, formatObjectInProse } from "../../changes/drafts/change.ts";
import { examplePart } from "../../core/hint.ts";
import { type JsonObject, listAt, mapAt, textAt } from "../../core/json/json.ts";
import { listContainers } from "../../core/kube/containers.ts";
import { fullName, typedName } from "../../core/kube/kube.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { defineChange } from "../../core/verbs/action.ts";
import { parsedWord, target } from "../../core/verbs/params.ts";
import { isReady } from "../../diagnosis/release.ts";
import { listEndpoints } from "../../kubernetes/endpoints.ts";
import { listSlices, podsWith } from "../../kubernetes/live/backends.ts";
import { readLive, requireCluster } from "../../kubernetes/live/live.ts";
import { selectorText } from "../../kubernetes/selectors/text.ts";
import { checkNotControlled, routingChange } from "./routing/routing-change.ts";

function readLabel(text: string): { readonly key: string; readonly value: string } | Refusal {
  const [, key, value] = /^([\w./-]{1,317})=([\w.-]{1,63})$/.exec(text) ?? [];
  if (key !== undefined && value !== undefined) return { key, value };
  return refuse("bad-argument", `“${text}” is not a label with a value.`, examplePart("switch SERVICE version=green"));
}

export const switchService = defineChange({
  name: "switch",
  intent: "apply",
  alsoDecidedAs: ["apply"],
  usableBy: ["agents", "runbooks", "schedules"],
  stops: false,
  schema: 1,
  access: [{ group: "", resource: "services", verbs: ["get", "patch"] }],
  summary: "Point a Service at another version's pods",
  examples: ["switch storefront/thumbnails version=v2"],
  params: {
    target: target({ kinds: ["services"], scope: "object", label: "Service", summary: "the Service" }),
    label: parsedWord({ usage: "LABEL=VALUE", summary: "a label of its selector, with the new value" }, readLabel),
  },
  needs: ["clusters"],
  async observe({ clusters }, { target, label }) {
    const live = await readLive(clusters, target);
    if (isRefusal(live)) return live;
    const cluster = requireCluster(clusters, target.cluster);
    if (isRefusal(cluster)) return cluster;
    const selector = { ...mapAt(live.object, "spec", "selector"), [label.key]: label.value };
    const [pods, slices] = await Promise.all([podsWith(cluster, target, selector), listSlices(cluster, target)]);
    if (isRefusal(pods)) return pods;
    return isRefusal(slices) ? slices : (checkNotControlled(live) ?? { live, selector, pods, slices });
  },
  decide({ live, selector, pods, slices }, { label: { key, value } }, { isAhead }) {
    const { object, ref } = live;
    const before = textAt(object, "spec", "selector", key);
    const hint = `See its selector and ports: \`/ops describe ${typedName(ref)}\``;
    if (before === "") return refuse("bad-argument", `The selector of ${fullName(ref)} has no label ${key}.`, hint);
    const ready = pods
      .map((pod) => pod.object)
      .filter((pod) => isReady(pod) && textAt(pod, "metadata", "deletionTimestamp") === "");
    if (isAhead !== true) {
      if (before === value) return refuse("already-so", `${fullName(ref)} already selects ${key}=${value}.`, hint);
      if (ready.length === 0)
        return refuse(
          "bad-argument",
          `No ready pod has ${selectorText({ matchLabels: selector })}, so ${ref.name} would stop answering.`,
          `See the pods: \`/ops get pods -n ${ref.namespace} --cluster ${ref.cluster}\``,
        );
      const port = missingPort(object, ready);
      if (port !== undefined)
        return refuse("bad-argument", `The pods with ${key}=${value} have no port named ${port}.`, hint);
    }
    const serving = new Set(
      slices
        .flatMap((slice) => listEndpoints(slice.object))
        .flatMap((endpoint) => (endpoint.isReady ? [endpoint.pod] : [])),
    );
    return draft({
      ...routingChange(live, { spec: { selector: { [key]: value } } }),
      title: `Switch ${formatObjectInProse(ref)} from ${before} (${counted(serving.size, "ready pod")}) to ${value} (${counted(ready.length, "ready pod")})`,
      goals: [{ kind: "endpoints", object: ref, selector }],
      undo: {
        kind: "command",
        invocation: { verb: "switch", args: { target: typedName(ref), label: `${key}=${before}` } },
        says: `Switch back to ${before}`,
      },
      notes: ["Open connections stay with the old pods until they close."],
      verifyWithinMs: 120_000,
    });
  },
});

function missingPort(service: JsonObject, pods: readonly JsonObject[]): string | undefined {
  const names = pods
    .flatMap((pod) => listContainers(pod.spec, "app-first"))
    .flatMap((container) => listAt(container, "ports").map((port) => textAt(port, "name")));
  return listAt(service, "spec", "ports")
    .map((port) => textAt(port, "targetPort"))
    .find((name) => name !== "" && !names.includes(name));
}
