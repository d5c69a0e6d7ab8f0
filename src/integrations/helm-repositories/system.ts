// Defines a chart repository or an OCI registry as an outside system, from which Helm's verbs get charts.

import * as s from "../../core/config/settings.ts";
import type { ChartSource } from "../../core/ports/chart-repositories.ts";
import { chartSystem } from "../../core/ports/chart-system.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { JsonApi } from "../https/json.ts";
import { defineSystem } from "../system/define.ts";
import { readServers } from "../system/section.ts";
import { checkSignIn, signInKeys } from "./sign-in-settings.ts";

const settings = s.object(
  "Its own settings.",
  [],
  {
    url: s.kind<string>({ type: "string", pattern: "^(https?|oci)://[^ @?#]{1,300}$" })(
      "The folder of its `index.yaml`, or `oci://` and the path above its charts. `http` is for private networks only, with `allowPrivateNetwork`.",
      { examples: ["oci://registry.example.com/charts"] },
    ),
    charts: s.names("The only charts that come from it. By default any chart does.", { examples: ["redis"] }),
    ...signInKeys,
  },
  { check: checkSignIn },
);

export type Settings = s.ValueOf<typeof settings> & {
  /** Its `auth` sends a credential of the bot's cloud identity. */
  readonly hasCloudAuth?: boolean;
};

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
      settings: {
        ...(server.settings as Settings),
        hasCloudAuth: (server.auth?.aws ?? server.auth?.google ?? server.auth?.azure) !== undefined,
      },
    })),
  headers: {},
  open,
  examine: (repository) => repository.examine(),
});

function open(configured: JsonApi, entry: Settings): Repository {
  const { url = "", charts } = entry;
  let signedIn: Promise<JsonApi> | undefined;
  const api = async (): Promise<JsonApi> => {
    if (entry.signIn === undefined && entry.hasCloudAuth !== true) return configured;
    signedIn ??= import("./sign-in.ts").then(({ withCloudSignIn }) => withCloudSignIn(configured, entry));
    return signedIn;
  };
  const loadProtocol = () => (url.startsWith("oci:") ? import("./registry.ts") : import("./repository.ts"));
  return {
    url,
    offers: (name) => charts?.includes(name) ?? true,
    fetch: async (chart, manifests) => (await loadProtocol()).fetchChart(await api(), chart, manifests),
    versions: async (name, manifests) => (await loadProtocol()).listVersions(await api(), name, manifests),
    examine: async () => (await loadProtocol()).examine(await api()),
    ...(url.startsWith("oci:") && {
      imageLabels: async (image) => (await import("./image-labels.ts")).imageLabels(await api(), image),
    }),
  };
}
