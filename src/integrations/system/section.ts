// Builds and reads an outside system's configuration section: a list of servers with common and own settings.
import { auth, checkAuth } from "../../core/config/auth.ts";
import { clusterFieldKeys, clusterLabelKeys } from "../../core/config/cluster-settings.ts";
import type { Config } from "../../core/config/config.ts";
import { buildClusterScope } from "../../core/config/covered-clusters.ts";
import * as s from "../../core/config/settings.ts";
import { isJsonObject, type Json, listAt, textAt } from "../../core/json/json.ts";
import type { AnySystem, ConfiguredServer } from "./define.ts";
import { duplicateRepositories } from "./git/settings.ts";
import { findUnmatchedPlaces } from "./git/unmatched-places.ts";
import { isOverNats } from "./over-nats.ts";

const name = s.kind<string>({ type: "string", pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$" });
const address = s.kind<string>({ type: "string", pattern: "^https?://[^ @?#]{1,300}$" });

/** The keys that every server has. */
const common = {
  url: address("Its address. `http` is for private networks only, with `allowPrivateNetwork`.", {
    examples: ["https://metrics.example.com"],
  }),
  name: name(
    "What people call it, with `--instance`, or `--system` for logs and traces. By default its system's name.",
    {
      examples: ["production"],
    },
  ),
  clusters: s.names("Clusters that it is about. People reach it by them, and rules match them.", {
    default: [],
    examples: ["production"],
  }),
  tokenEnv: s.variable("The environment variable with its bearer token. By default it gets none."),
  caFile: s.file("A file of certificates (PEM) to trust for it instead of the usual ones."),
  allowPrivateNetwork: s.flag("Allow an address in a private network. By default the bot does not connect to one.", {
    default: false,
  }),
};
const httpKeys = { ...common, auth };
const server = s.object("One server.", ["url"], httpKeys);

const natsAddress = s.kind<string>({ type: "string", pattern: "^(tls|nats)://[^ @?#/]{1,300}$" });
const natsServer = s.object("One NATS server.", ["url"], {
  ...common,
  url: natsAddress("Its address. `nats` has no TLS: it is for private networks only, with `allowPrivateNetwork`.", {
    examples: ["tls://nats.example.com:4222"],
  }),
  name: name("What people call it, with `--instance`. By default its system's name.", { examples: ["production"] }),
  tokenEnv: s.variable("The environment variable with its token, or with the password of `user`."),
  user: s.kind<string>({ type: "string", pattern: "^[A-Za-z0-9_-]{1,64}$" })("The bot's user in NATS.", {
    examples: ["countersign"],
  }),
});

type SystemWithSection = Pick<
  AnySystem,
  "name" | "title" | "settings" | "logs" | "traces" | "gauge" | "signals" | "pages" | "repositories"
>;

const serverWithLabel = s.object("One server.", ["url"], { ...httpKeys, ...clusterLabelKeys });
const serverWithField = s.object("One server.", ["url"], { ...httpKeys, ...clusterFieldKeys });

/** Every system that holds data about places in clusters gets the cluster label. */
function serverSetting(system: SystemWithSection) {
  if (isOverNats(system)) return natsServer;
  if ((system.logs ?? system.traces) !== undefined) return serverWithField;
  return (system.gauge ?? system.signals ?? system.pages) === undefined ? server : serverWithLabel;
}

export const takesClusterLabel = (system: SystemWithSection): boolean =>
  "clusterLabel" in serverSetting(system).properties;

export function buildSection(system: SystemWithSection): s.Section {
  const { name: key, title, settings } = system;
  const base = serverSetting(system);
  const systemProperties = settings?.properties ?? {};
  const required = ["url", ...(settings?.required ?? [])];
  const check: s.Check = (written) => [...(settings?.[s.check]?.(written) ?? []), ...checkAuth(written)];
  const serverSchema = { ...base, [s.check]: check, required, properties: { ...base.properties, ...systemProperties } };
  const servers = s.list(`Servers of ${title}, for instance one for each cluster.`, serverSchema, {
    check: (written) => [
      ...duplicateNames(written, key, title),
      ...securityProblems(written),
      ...(system.repositories ? duplicateRepositories(written, key) : []),
    ],
  });
  return { name: key, setting: servers, ...(system.repositories && { checkWithClusters: findUnmatchedPlaces }) };
}

/** Reads the servers from a validated file. Throws for a cluster that is not configured, naming it. */
export function readServers(
  system: SystemWithSection,
  { file, clusters }: Config,
): readonly ConfiguredServer<unknown>[] {
  return listAt(file, system.name).map((written) => {
    const {
      allowPrivateNetwork,
      tokenEnv = null,
      caFile = null,
      ...read
    } = s.readSetting(serverSetting(system), written);
    const called = read.name ?? system.name;
    const title = called === system.name ? system.title : `${system.title} ${called}`;
    const clusterScope = buildClusterScope(
      read,
      clusters.map((cluster) => cluster.name),
    );
    const clusterNames = [...read.clusters, ...Object.values(clusterScope.aliases)];
    const unknown = clusterNames.find((cluster) => !clusterScope.known.includes(cluster));
    if (unknown !== undefined) throw new Error(`${title} is about the cluster “${unknown}”, which is not configured.`);
    const settings = system.settings === undefined ? undefined : s.readSetting(system.settings, written);
    return {
      ...read,
      name: called,
      title,
      called: title,
      tokenEnv,
      caFile,
      privateAddresses: allowPrivateNetwork,
      clusterScope,
      settings,
    };
  });
}

function duplicateNames(written: Json, key: string, title: string): readonly s.Problem[] {
  const names = listAt(written).map((entry) => textAt(entry, "name") || key);
  return names.flatMap((label, index) =>
    names.indexOf(label) === index
      ? []
      : [
          {
            path: [index],
            message: `There are two servers “${label}” of ${title}. Give one another name.`,
            actual: label,
          },
        ],
  );
}

function securityProblems(written: Json): readonly s.Problem[] {
  return listAt(written).flatMap((entry, index) => {
    const [plain] = /^(http|nats)(?=:)/.exec(textAt(entry, "url")) ?? [];
    if (plain === undefined || (isJsonObject(entry) && entry.allowPrivateNetwork === true)) return [];
    const safe = plain === "http" ? "https" : "tls";
    const message = `Write ${safe}, or set allowPrivateNetwork: ${plain} is for private networks only.`;
    return [{ path: [index, "url"], message }];
  });
}
