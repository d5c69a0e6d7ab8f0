// Alerting rules with the names and labels of kube-prometheus's, which fire within seconds.
// As there, a summary is the same for every object, and no rule drops the exporter's labels.

const rule = (alert: string, expr: string, summary: string) => ({
  alert,
  expr,
  for: "2s",
  labels: { severity: "warning" },
  annotations: { summary },
});

const rules = [
  rule(
    "KubePodCrashLooping",
    'max_over_time(kube_pod_container_status_waiting_reason{reason="CrashLoopBackOff"}[20s]) >= 1',
    "A pod keeps crashing.",
  ),
  rule(
    "KubeDeploymentReplicasMismatch",
    "kube_deployment_spec_replicas > kube_deployment_status_replicas_available",
    "A Deployment lacks replicas.",
  ),
  rule(
    "KubeStatefulSetReplicasMismatch",
    "kube_statefulset_status_replicas_ready != kube_statefulset_replicas",
    "A StatefulSet lacks replicas.",
  ),
  rule("KubeJobFailed", 'kube_job_failed{condition="true"} > 0', "A Job has failed."),
  rule(
    "KubeHpaMaxedOut",
    "kube_horizontalpodautoscaler_status_current_replicas == kube_horizontalpodautoscaler_spec_max_replicas",
    "An HPA is at its maximum.",
  ),
  rule("KubeNodeNotReady", 'kube_node_status_condition{condition="Ready",status="true"} == 0', "A node is not ready."),
  {
    alert: "Watchdog",
    expr: "vector(1)",
    labels: { severity: "none" },
    annotations: { summary: "It always fires, to show that alerting works." },
  },
];

export const alertRules = { groups: [{ name: "kubernetes", rules }] };
