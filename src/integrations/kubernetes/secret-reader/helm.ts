// Reads each Helm release as the person or as the Secret reader. A verb that only shows state gets no content from the reader.

import { mapAt, textAt } from "../../../core/kube/fields.ts";
import type { KubeObject } from "../../../core/kube/kube.ts";
import type { SecretReaderUse } from "../../../core/kube/secret-reader.ts";
import type { Helm, ReleaseContent } from "../../../core/ports/helm.ts";
import { isRefusal } from "../../../core/refusal.ts";
import { chooseReader, lacksRight, type Reader, type ReaderAccess, readInListed, readSecrets } from "./access.ts";

type Ports = Readonly<Record<Reader, Helm>>;

/** A method that is not named here keeps the person's rights. */
export function helmWithReader(ports: Ports, access: ReaderAccess, use: SecretReaderUse): Helm {
  return {
    ...ports.person,
    ...(use === "plan" && changeMethods(ports, access)),
    async releases(namespace, onPartial) {
      const all = await readSecrets(access, namespace, (reader) => ports[reader].releases(namespace));
      if (namespace !== null || onPartial === undefined || !isRefusal(all) || !lacksRight(all)) return all;
      const listed = await readInListed(access, (reader, name) => ports[reader].releases(name));
      if (isRefusal(listed)) return listed;
      if (listed.size === 0) return all;
      onPartial([...listed.keys()]);
      return [...listed.values()].flat();
    },
    history: (release) => readSecrets(access, release.namespace, (reader) => ports[reader].history(release)),
    summary: (head) => readSecrets(access, head.namespace, (reader) => ports[reader].summary(head)),
    content: (head) =>
      readSecrets(access, head.namespace, async (reader) => {
        const content = await ports[reader].content(head);
        return isRefusal(content) || reader === "person" || use === "plan" ? content : contentOutline(content);
      }),
  };
}

function changeMethods(ports: Ports, access: ReaderAccess): Pick<Helm, "render" | "openChart" | "run"> {
  return {
    async render(head, upgrade) {
      const reader = await chooseReader(access, head.namespace);
      return isRefusal(reader) ? reader : ports[reader].render(head, upgrade);
    },
    async openChart(release, install) {
      const reader = await chooseReader(access, release.namespace);
      return isRefusal(reader) ? reader : ports[reader].openChart(release, install);
    },
    async run(change, run, repositories) {
      const reader = await chooseReader(access, change.namespace);
      return isRefusal(reader) ? reader.message : ports[reader].run(change, run, repositories);
    },
  };
}

/** Names each field that it keeps, so that a new one is left out. */
function contentOutline(content: ReleaseContent): ReleaseContent {
  const { chart, appVersion, description, version, isServerSide } = content;
  return {
    chart,
    appVersion,
    description,
    version,
    isServerSide,
    objects: content.objects.map(objectOutline),
    hooks: content.hooks.map(({ object, events, phase }) => ({ object: objectOutline(object), events, phase })),
    values: {},
    defaults: {},
    fingerprint: "",
    upgradeFingerprint: "",
  };
}

/** Flux's labels say who owns the release. Other labels may come from values. */
function objectOutline(object: KubeObject): KubeObject {
  const labels = Object.entries(mapAt(object, "metadata", "labels"));
  return {
    apiVersion: textAt(object, "apiVersion"),
    kind: textAt(object, "kind"),
    metadata: {
      name: textAt(object, "metadata", "name"),
      namespace: textAt(object, "metadata", "namespace"),
      labels: Object.fromEntries(labels.filter(([key]) => key.startsWith("helm.toolkit.fluxcd.io/"))),
    },
  };
}
