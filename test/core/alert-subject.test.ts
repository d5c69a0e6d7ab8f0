// Tests what alerts are about, with the labels that common rules and collectors give them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseFiredAlert } from "../../src/core/alerts/fired-alert.ts";
import { alertSubject } from "../../src/core/alerts/subject.ts";

/** `a=1 b=2`; a later label replaces an earlier one, as with `honorLabels`. */
const labelsOf = (text: string) =>
  Object.fromEntries(text.split(" ").map((pair) => [pair.split("=")[0], pair.slice(pair.indexOf("=") + 1)]));

const target = (job: string, service: string, namespace = "monitoring") =>
  `job=${job} service=${service} namespace=${namespace} pod=${service}-6d8f7c9b5-x2k4p instance=10.8.0.7:8080`;
const state = target("kube-state-metrics", "obs-kube-state-metrics");
const machine = `${target("node-exporter", "obs-prometheus-node-exporter")} instance=10.0.3.7:9100`;
const kubelet = "job=kubelet service=obs-kubelet namespace=kube-system node=w1 instance=10.0.3.7:10250";
const apiserver = "job=apiserver service=kubernetes namespace=default instance=10.0.0.1:443";
const pod = "mail-7d9c7b6f45-x2x7k";

/** The alert's name and labels, and then kind, object, namespace and workload. */
const cases: Readonly<Record<string, readonly (readonly [string, string])[]>> = {
  "kube-state-metrics with honorLabels": [
    [`KubePodCrashLooping ${state} namespace=web pod=${pod} uid=1`, `Pod ${pod} web mail`],
    ["KubePodNotReady namespace=web pod=db-0 job=kube-state-metrics", "Pod db-0 web db"],
    [`KubeContainerWaiting ${state} namespace=web pod=sum-29001234-x2x7k`, "Pod sum-29001234-x2x7k web sum"],
    [`KubeDeploymentRolloutStuck ${state} namespace=web deployment=mail`, "Deployment mail web mail"],
    [`KubeStatefulSetReplicasMismatch ${state} namespace=web statefulset=db`, "StatefulSet db web db"],
    [`KubeDaemonSetMisScheduled ${state} namespace=web daemonset=agent node=w1`, "DaemonSet agent web agent"],
    [`KubeJobFailed ${state} namespace=web job_name=sum-29001234`, "Job sum-29001234 web sum"],
    [`KubeJobNotCompleted namespace=web job_name=migrate-12`, "Job migrate-12 web migrate-12"],
    [`CronJobSuspended ${state} namespace=web cronjob=sum`, "CronJob sum web sum"],
    [
      `KubeHpaMaxedOut ${state} namespace=web horizontalpodautoscaler=keda-hpa-mail`,
      "HorizontalPodAutoscaler keda-hpa-mail web mail",
    ],
    [`KubePdbNotEnoughHealthyPods ${state} namespace=web poddisruptionbudget=db`, "PodDisruptionBudget db web db"],
    [`KubeQuotaExceeded ${state} namespace=web resourcequota=all`, "ResourceQuota all web -"],
    [`KubePersistentVolumeErrors ${state} persistentvolume=pv-7`, "PersistentVolume pv-7 - -"],
    [`KubeNodeUnreachable ${state} node=w1`, "Node w1 - -"],
    [`KubeNodeNotReady ${target("ksm", "ksm")} node=w1`, "Node w1 - -"],
    ["KubeCPUOvercommit cluster=eu", "- - - -"],
    [`SomethingOdd ${state} namespace=web`, "- - web -"],
  ],
  "kube-state-metrics without honorLabels": [
    [`KubePodCrashLooping ${state} exported_namespace=web exported_pod=${pod} uid=1`, `Pod ${pod} web mail`],
    [`KubeDeploymentReplicasMismatch ${state} exported_namespace=web deployment=mail`, "Deployment mail web mail"],
    [`KubeNodeNotReady ${state} node=w9 exported_node=w1`, "Node w1 - -"],
  ],
  "the kubelet, the node exporter and the control plane": [
    [`KubePersistentVolumeFillingUp ${kubelet} namespace=web persistentvolumeclaim=d`, "PersistentVolumeClaim d web -"],
    [`CPUThrottlingHigh ${kubelet} namespace=web pod=${pod} name=0a1b2c`, `Pod ${pod} web mail`],
    [`ProbeFailures ${kubelet} namespace=web pod=${pod}`, `Pod ${pod} web mail`],
    [`KubeletClientCertificateExpiration ${kubelet}`, "Node w1 - -"],
    ["KubeletDown job=kubelet", "- - - -"],
    [`NodeFilesystemAlmostOutOfSpace ${machine}`, "Host 10.0.3.7 - -"],
    [`NodeSystemdServiceFailed ${machine} instance=w1 name=certificate.service`, "Node w1 - -"],
    [`NodeClockSkewDetected ${machine} node=w1`, "Node w1 - -"],
    ["HostOutOfMemory job=node-exporter instance=db1.acme.example:9100 service=db", "Host db1.acme.example - db"],
    [`KubeClientErrors ${apiserver}`, "Component kube-apiserver - -"],
    ["KubeSchedulerDown job=kube-scheduler", "Component kube-scheduler - -"],
    [`etcdNoLeader ${target("kube-etcd", "obs-kube-etcd", "kube-system")}`, "Component etcd - -"],
    ["KubeAggregatedAPIDown name=v1.metrics.k8s.io namespace=default", "APIService v1.metrics.k8s.io - -"],
  ],
  "monitoring that fails itself": [
    [
      `KubePodCrashLooping ${state} uid=1`,
      "Pod obs-kube-state-metrics-6d8f7c9b5-x2k4p monitoring obs-kube-state-metrics",
    ],
    [`CPUThrottlingHigh ${kubelet} namespace=obs pod=node-exporter-x2x7k`, "Pod node-exporter-x2x7k obs node-exporter"],
    ["TargetDown job=kubelet service=obs-kubelet namespace=obs", "Service obs-kubelet obs obs-kubelet"],
    ["PrometheusBadConfig job=prom service=prom namespace=obs pod=prometheus-0", "Pod prometheus-0 obs prom"],
    ["AlertmanagerClusterDown namespace=obs service=am", "Service am obs am"],
    ["PrometheusOperatorNotReady namespace=obs controller=thanos", "- - obs -"],
  ],
  probes: [
    ["ProbeFailed job=blackbox instance=https://wiki.example", "Address https://wiki.example - -"],
    [
      "SiteDown job=probe/web/sites namespace=web ingress=w instance=https://w.example",
      "Address https://w.example web -",
    ],
    [`Down ${target("x", "prometheus-blackbox-exporter")} instance=db.example:5432`, "Address db.example:5432 - -"],
    [
      "Down job=blackbox service=wiki instance=https://me:pw@wiki.example/?key=1",
      "Address https://wiki.example/ - wiki",
    ],
    [
      `PostgresqlDown ${target("postgres-exporter", "postgres-exporter", "web")} server=db:5432`,
      "Address db:5432 web -",
    ],
  ],
  controllers: [
    [
      `AppDegraded ${target("argocd-metrics", "argocd-metrics", "cd")} name=mail sync_status=Synced`,
      "Application mail cd -",
    ],
    ["ArgoCdAppOutOfSync name=mail project=web", "Application mail - -"],
    [`Aborted ${target("argo-rollouts", "argo-rollouts")} exported_namespace=web name=mail`, "Rollout mail web mail"],
    [`Expires ${target("cert-manager", "cert-manager")} exported_namespace=web name=tls`, "Certificate tls web -"],
    [`NotReady ${state} exported_namespace=web name=mail customresource_kind=HelmRelease`, "HelmRelease mail web -"],
    [
      `Errors ${target("ingress-nginx", "ingress-nginx")} exported_namespace=web ingress=www exported_service=mail`,
      "Ingress www web mail",
    ],
    [`BackupOld ${target("pushgateway", "pushgateway", "web")} exported_job=backup`, "Workload backup web backup"],
  ],
  "GKE, Grafana and OpenTelemetry": [
    [
      `Waiting job=kube-state-metrics namespace=gke-managed-cim exported_namespace=web pod=${pod} top_level_controller_name=kube-state-metrics`,
      `Pod ${pod} web mail`,
    ],
    [`Restarts namespace_name=web pod_name=${pod} container_name=app`, `Pod ${pod} web mail`],
    ["Memory resource.label.node_name=gke-w1", "Node gke-w1 - -"],
    [`Restarts resource.label.namespace_name=web resource.label.pod_name=${pod}`, `Pod ${pod} web mail`],
    ["Replicas k8s.namespace.name=web k8s.deployment.name=mail", "Deployment mail web mail"],
    ["Failed k8s_namespace_name=web k8s_job_name=load", "Job load web load"],
    ["Load job=integrations/node_exporter instance=w1", "Node w1 - -"],
    ["DatasourceNoData rulename=Latency namespace=web service=mail", "Rule Latency web -"],
  ],
  "the metrics of an application": [
    ["Errors service=Mail namespace=web node=w1", "Service mail web mail"],
    ["Errors app=mail kubernetes_namespace=web job=kubernetes-pods", "Workload mail web mail"],
    [`NodeJSHeap ${target("mail", "mail", "web")} node=w1`, "Pod mail-6d8f7c9b5-x2k4p web mail"],
    ["Lag service=db-metrics pod=db-0 namespace=web", "Pod db-0 web db"],
    ["Errors destination_workload=mail destination_workload_namespace=web", "Workload mail web mail"],
    ["Slow job=mysql instance=db1:9104", "Host db1:9104 - mysql"],
    ["Slow namespace=web instance=10.8.0.7:80", "Host 10.8.0.7 web -"],
    ["Failed service=invoice-exporter", "Service invoice-exporter - invoice-exporter"],
  ],
};

for (const [title, some] of Object.entries(cases))
  test(`the subject of alerts: ${title}`, () => {
    const found = some.map(([labels]) => {
      const { object, namespace, workload } = alertSubject(labelsOf(`alertname=${labels}`));
      return [labels, [object?.kind, object?.name, namespace, workload].map((one) => one ?? "-").join(" ")];
    });
    assert.deepEqual(found, some);
  });

test("a label that is no valid name never becomes part of a command", () => {
  const { object, namespace, workload } = alertSubject({ service: "mail --share", job_name: "a b", namespace: "-n" });
  assert.deepEqual([object, namespace, workload], [null, null, null]);
});

test("Grafana's links are read, except those with a password or a script", () => {
  const linksOf = (dashboardUrl: string, panelUrl: string) => {
    const { dashboard, panel } = parseFiredAlert({ labels: {}, annotations: {}, since: 0, dashboardUrl, panelUrl }, []);
    return [dashboard, panel];
  };
  const good = ["https://g.example/d/a", "https://g.example/d/a?viewPanel=2"] as const;
  assert.deepEqual(linksOf(...good), good);
  assert.deepEqual(linksOf("https://me:pw@g.example/d/a", "javascript:alert(1)"), [null, undefined]);
});
