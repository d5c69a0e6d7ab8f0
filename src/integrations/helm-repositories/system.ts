// Defines a chart repository or an OCI registry as an outside system, from which `helm upgrade` gets charts.

import * as s from "../../core/config/settings.ts";
import type { ChartSource } from "../../core/ports/chart-repositories.ts";
import { chartSystem } from "../../core/ports/chart-system.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { defineSystem } from "../system/define.ts";
import { readServers } from "../system/section.ts";

const settings = s.object("Its own settings.", [], {
  url: s.kind<string>({ type: "string", pattern: "^(https?|oci)://[^ @?#]{1,300}$" })(
    "The folder of its `index.yaml`, or `oci://` and the path above its charts. `http` is for private networks only, with `allowPrivateNetwork`.",
    { examples: ["oci://registry.example.com/charts"] },
  ),
  charts: s.names("The only charts that come from it. By default any chart does.", { examples: ["redis"] }),
});

export type Settings = s.ValueOf<typeof settings>;

interface Repository extends ChartSource {
  examine(): Promise<Refusal | null>;
}

export const sectionSpec = { name: chartSystem, title: "Helm repository", settings };

export const system = defineSystem<Repository, Settings>({
  ...sectionSpec,
  configured: (config) =>
    readServers(sectionSpec, config).map((server) => ({
      ...server,
      url: server.url.replace(/^oci:/, "https:"),
      settings: server.settings as Settings,
    })),
  headers: {},
  open,
  examine: (repository) => repository.examine(),
});

function open(api: JsonApi, { url = "", charts }: Settings): Repository {
  const loadProtocol = () => (url.startsWith("oci:") ? import("./registry.ts") : import("./repository.ts"));
  return {
    url,
    offers: (name) => charts?.includes(name) ?? true,
    fetch: async (chart, manifests) => (await loadProtocol()).fetchChart(api, chart, manifests),
    examine: async () => (await loadProtocol()).examine(api),
    ...(url.startsWith("oci:") && {
      imageLabels: async (image) => (await import("./image-labels.ts")).imageLabels(api, image),
    }),
  };
}
