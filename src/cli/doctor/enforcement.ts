// Checks that a cluster refuses `kubectl exec` where the bot offers commands in pods, and the reverse.

import type { ClusterConfig, Config } from "../../core/config/config.ts";
import { at, type JsonObject } from "../../core/json/json.ts";
import { botObjectName } from "../../core/kube/installation.ts";
import { refusingNamespaces } from "../../core/kube/refusing-namespaces.ts";
import { isRefusal } from "../../core/refusal.ts";
import type { InspectedCluster } from "../../integrations/kubernetes/inspect.ts";
import { admissionApiVersion } from "../../kubernetes/enforcement.ts";
import { recordedShellsAnnotation, streamRulesName } from "../../kubernetes/streams/rules.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";
import { listRecordedRoles } from "./recorded-roles.ts";

export const checkEnforcement: Check = async ({ clusters, config }) => {
  const findings = clusters.map(async (inspected) => {
    const cluster = config.clusters.find(({ name }) => name === inspected.name);
    // Nothing can be enforced without impersonation.
    if (inspected.trouble !== null || cluster?.impersonation === undefined) return [];
    return checkCluster(config, cluster, inspected);
  });
  return (await Promise.all(findings)).flat();
};

async function checkCluster(config: Config, cluster: ClusterConfig, inspected: InspectedCluster) {
  const topic = `enforcement in ${cluster.name}`;
  const read = (name: string) =>
    inspected.read(`/apis/${admissionApiVersion}/validatingadmissionpolicybindings/${name}`);
  const [writes, streams] = await Promise.all([
    read(botObjectName(config.installation)),
    read(streamRulesName(config.installation)),
  ]);
  if (isRefusal(writes) || isRefusal(streams)) {
    const fix = `To print the missing RBAC: countersign rbac --cluster ${cluster.name}`;
    return cluster.podCommands === undefined ? [] : [warn(topic, "The bot can't read what is enforced there.", fix)];
  }
  const refused = refusingNamespaces(streams);
  const open = refusingNamespaces(writes).filter((namespace) => !refused.includes(namespace));
  const findings: Finding[] = [];
  if (cluster.podCommands !== undefined && open.length > 0)
    findings.push(
      warn(
        topic,
        `The cluster has podCommands, but kubectl exec still works without an approval in ${open.join(", ")}.`,
        "Add --refuse-exec to your countersign rbac --enforce, and apply it again.",
      ),
    );
  if (streams !== null) findings.push(...checkStreamRules(topic, { config, cluster, streams }));
  if (findings.length > 0 || refused.length === 0) return findings;
  return [ok(topic, `kubectl exec is refused in ${refused.join(", ")}.`)];
}

function checkStreamRules(
  topic: string,
  { config, cluster, streams }: { config: Config; cluster: ClusterConfig; streams: JsonObject },
): readonly Finding[] {
  const hasWebhook = at(streams, "spec", "paramRef") !== undefined;
  const streamRoles = config.access.roles.filter(({ allowStreams }) => allowStreams).map(({ name }) => name);
  const findings: Finding[] = [];
  if (cluster.podCommands === undefined)
    findings.push(
      warn(
        topic,
        `The cluster sends users of kubectl exec to ${config.command} exec, which is closed there.`,
        `Set clusters[].podCommands, or: kubectl delete --ignore-not-found validatingadmissionpolicybinding,validatingwebhookconfiguration ${streamRulesName(config.installation)}`,
      ),
    );
  if (hasWebhook && !config.http.admissionWebhook)
    findings.push(
      fail(
        topic,
        "The cluster asks the bot's webhook, which is off, so approved commands are refused too.",
        "Set http.admissionWebhook to true.",
      ),
    );
  if (!hasWebhook && streamRoles.length > 0 && refusingNamespaces(streams).length > 0)
    findings.push(
      warn(
        topic,
        `Without the webhook, exec and port-forward are also refused to holders of ${streamRoles.join(", ")}.`,
        "Add --webhook URL to your countersign rbac --enforce, and apply it again.",
      ),
    );
  const knowsRecorded = at(streams, "metadata", "annotations", recordedShellsAnnotation) === "true";
  if (!knowsRecorded && listRecordedRoles(config, cluster.name).length > 0 && refusingNamespaces(streams).length > 0)
    findings.push(
      fail(
        topic,
        "Its rules for kubectl exec are from an older version, and refuse recorded shells.",
        "Print your countersign rbac --enforce again, and apply it.",
      ),
    );
  return findings;
}
