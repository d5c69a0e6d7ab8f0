// Risk catalogue entries for platform controllers: nodes, volumes, databases and monitoring.
import type { Controller } from "./controller.ts";

export const platformControllers: readonly Controller[] = [
  {
    name: "Cluster API",
    groups: [
      "cluster.x-k8s.io",
      "bootstrap.cluster.x-k8s.io",
      "controlplane.cluster.x-k8s.io",
      "infrastructure.cluster.x-k8s.io",
      "addons.cluster.x-k8s.io",
      "runtime.cluster.x-k8s.io",
    ],
    kinds: {
      nodes: "*",
      elsewhere: "ClusterResourceSet ClusterResourceSetBinding HelmChartProxy HelmReleaseProxy",
      data: "Cluster",
      nothing: "MachineHealthCheck MachineDrainRule",
    },
  },
  {
    name: "Karpenter",
    groups: ["karpenter.sh", "karpenter.k8s.aws", "karpenter.azure.com"],
    kinds: { nodes: "*" },
  },
  {
    name: "Velero",
    groups: ["velero.io"],
    kinds: {
      elsewhere: "Restore",
      pods: "Backup Schedule",
      erases: "DeleteBackupRequest",
      nothing:
        "BackupStorageLocation BackupRepository VolumeSnapshotLocation DataDownload DataUpload DownloadRequest PodVolumeBackup PodVolumeRestore ServerStatusRequest",
    },
  },
  {
    name: "Volume snapshots",
    groups: ["snapshot.storage.k8s.io", "groupsnapshot.storage.k8s.io"],
    kinds: {
      data: "VolumeSnapshot VolumeSnapshotContent VolumeGroupSnapshot VolumeGroupSnapshotContent",
      nothing: "VolumeSnapshotClass VolumeGroupSnapshotClass",
    },
  },
  {
    name: "Rook",
    groups: ["ceph.rook.io", "objectbucket.io"],
    kinds: {
      pods: "CephCluster CephNFS CephObjectStore CephFilesystem",
      data: "CephCluster CephBlockPool CephBlockPoolRadosNamespace CephFilesystem CephFilesystemSubVolumeGroup CephObjectStore ObjectBucketClaim ObjectBucket",
      rights: "CephClient CephObjectStoreUser",
      nothing:
        "CephBucketNotification CephBucketTopic CephCOSIDriver CephFilesystemMirror CephObjectRealm CephObjectZone CephObjectZoneGroup CephRBDMirror",
    },
  },
  {
    name: "KubeVirt",
    groups: ["kubevirt.io", "cdi.kubevirt.io", "pool.kubevirt.io"],
    kinds: {
      pods: "VirtualMachine VirtualMachineInstance VirtualMachineInstanceReplicaSet VirtualMachinePool DataImportCron",
      data: "VirtualMachine DataVolume",
      nodes: "KubeVirt CDI",
      nothing: "VirtualMachineInstanceMigration DataSource StorageProfile CDIConfig",
    },
  },
  {
    name: "CloudNativePG",
    groups: ["postgresql.cnpg.io"],
    kinds: {
      pods: "Cluster Pooler ImageCatalog ClusterImageCatalog",
      data: "Cluster Database",
      rights: "DatabaseRole",
      nothing: "Backup ScheduledBackup Publication Subscription FailoverQuorum",
    },
  },
  {
    name: "Strimzi",
    groups: ["kafka.strimzi.io", "core.strimzi.io"],
    kinds: {
      pods: "Kafka KafkaNodePool KafkaConnect KafkaConnector KafkaBridge KafkaMirrorMaker KafkaMirrorMaker2 StrimziPodSet",
      data: "Kafka KafkaNodePool KafkaTopic",
      rights: "KafkaUser",
      nothing: "KafkaRebalance",
    },
  },
  {
    name: "Elastic Cloud on Kubernetes",
    groups: [
      "elasticsearch.k8s.elastic.co",
      "kibana.k8s.elastic.co",
      "apm.k8s.elastic.co",
      "beat.k8s.elastic.co",
      "agent.k8s.elastic.co",
      "logstash.k8s.elastic.co",
      "stackconfigpolicy.k8s.elastic.co",
    ],
    kinds: {
      pods: "Elasticsearch Kibana ApmServer Beat Agent Logstash",
      data: "Elasticsearch",
      rights: "StackConfigPolicy",
    },
  },
  {
    name: "RabbitMQ",
    groups: ["rabbitmq.com"],
    kinds: {
      pods: "RabbitmqCluster",
      data: "RabbitmqCluster Queue Vhost",
      rights: "User Permission TopicPermission",
      nothing: "Binding Exchange Federation OperatorPolicy Policy SchemaReplication Shovel SuperStream",
    },
  },
  {
    name: "Prometheus Operator",
    groups: ["monitoring.coreos.com"],
    kinds: {
      pods: "Prometheus PrometheusAgent Alertmanager ThanosRuler",
      nothing: "ServiceMonitor PodMonitor Probe ScrapeConfig PrometheusRule AlertmanagerConfig",
    },
  },
  {
    name: "OpenTelemetry Operator",
    groups: ["opentelemetry.io"],
    kinds: { pods: "OpenTelemetryCollector Instrumentation TargetAllocator OpAMPBridge" },
  },
  {
    name: "Vertical Pod Autoscaler",
    groups: ["autoscaling.k8s.io"],
    kinds: { nothing: "VerticalPodAutoscaler VerticalPodAutoscalerCheckpoint" },
  },
];
