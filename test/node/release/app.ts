// A shop with settings, a claim, a migration and two Deployments, whose containers say what they run.
import { stringify } from "yaml";
import { busyboxLayer, pushImage, registry } from "../images.ts";

export interface Version {
  readonly tag: string;
  readonly greeting: string;
  /** The names of further ConfigMaps. */
  readonly extras?: readonly string[];
}

/** It waits while the claim has the file `hold`, and fails while it has the file `locked`. */
const migrate = `while [ -e /data/hold ]; do sleep 1; done
if [ -e /data/locked ]; then echo "the database is locked"; exit 1; fi
echo $VERSION >>/data/migrations`;

const serve = `if [ $VERSION = broken ]; then echo "no such column: price"; exit 1; fi
echo $VERSION $GREETING >/tmp/index.html
exec httpd -f -p 8080 -h /tmp`;

export async function pushImages(tags: readonly string[]): Promise<void> {
  const layers = [busyboxLayer()];
  for (const tag of tags) await pushImage(`shop:${tag}`, layers, { Env: [`VERSION=${tag}`, "PATH=/bin"] });
}

function podSpec(tag: string, script: string, container: object) {
  const main = {
    name: "main",
    image: `${registry}/shop:${tag}`,
    command: ["sh", "-c", script],
    volumeMounts: [{ name: "data", mountPath: "/data" }],
    ...container,
  };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  return { terminationGracePeriodSeconds: 1, containers: [main], volumes };
}

const object = (apiVersion: string, kind: string, name: string, content: object) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop" },
  ...content,
});

function deployment(name: string, tag: string) {
  const labels = { app: name };
  const spec = podSpec(tag, serve, {
    envFrom: [{ configMapRef: { name: "settings" } }],
    readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1, timeoutSeconds: 10 },
  });
  return object("apps/v1", "Deployment", name, {
    spec: { progressDeadlineSeconds: 45, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
}

function migration(tag: string) {
  const template = { spec: { ...podSpec(tag, migrate, {}), restartPolicy: "Never" } };
  const job = object("batch/v1", "Job", "migrate", { spec: { backoffLimit: 0, template } });
  return { ...job, metadata: { ...job.metadata, annotations: { "helm.sh/hook": "pre-install,pre-upgrade" } } };
}

/** By the names of the files. */
export function filesOf({ tag, greeting, extras = [] }: Version): Record<string, string> {
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const objects = [
    object("v1", "ConfigMap", "settings", { data: { GREETING: greeting } }),
    ...extras.map((name) => object("v1", "ConfigMap", name, { data: { since: tag } })),
    object("v1", "PersistentVolumeClaim", "data", { spec: claim }),
    migration(tag),
    deployment("web", tag),
    deployment("worker", tag),
  ];
  const toYaml = (one: object) => stringify(one, { aliasDuplicateObjects: false });
  return Object.fromEntries(objects.map((one) => [`${one.metadata.name}.yaml`, toYaml(one)]));
}
