// Risk catalogue entries for delivery controllers: GitOps, workflows, functions, rollouts and scaling.
import type { Controller } from "./controller.ts";

export const deliveryControllers: readonly Controller[] = [
  {
    name: "Argo CD, Workflows, Rollouts and Events",
    groups: ["argoproj.io"],
    kinds: {
      elsewhere: "Application ApplicationSet Sensor",
      rights: "AppProject",
      pods: "Workflow CronWorkflow WorkflowTemplate ClusterWorkflowTemplate WorkflowEventBinding Rollout Experiment AnalysisRun AnalysisTemplate ClusterAnalysisTemplate EventSource EventBus",
      nothing: "WorkflowTaskSet WorkflowTaskResult WorkflowArtifactGCTask",
    },
  },
  {
    name: "Flux",
    groups: [
      "kustomize.toolkit.fluxcd.io",
      "helm.toolkit.fluxcd.io",
      "source.toolkit.fluxcd.io",
      "image.toolkit.fluxcd.io",
      "notification.toolkit.fluxcd.io",
      "fluxcd.controlplane.io",
    ],
    kinds: {
      elsewhere:
        "Kustomization HelmRelease GitRepository OCIRepository HelmRepository HelmChart Bucket ExternalArtifact ImagePolicy ImageUpdateAutomation FluxInstance ResourceSet ResourceSetInputProvider",
      nothing: "ImageRepository Alert Provider Receiver FluxReport",
    },
  },
  {
    name: "Tekton",
    groups: ["tekton.dev", "triggers.tekton.dev"],
    kinds: {
      pods: "Task ClusterTask StepAction TaskRun Pipeline PipelineRun Run CustomRun",
      entrance: "EventListener",
      elsewhere: "Trigger TriggerTemplate Interceptor ClusterInterceptor",
      nothing: "TriggerBinding ClusterTriggerBinding VerificationPolicy",
    },
  },
  {
    name: "Knative",
    groups: [
      "serving.knative.dev",
      "eventing.knative.dev",
      "messaging.knative.dev",
      "sources.knative.dev",
      "flows.knative.dev",
      "sinks.knative.dev",
    ],
    kinds: {
      entrance: "Service Route DomainMapping",
      pods: "Service Configuration ContainerSource SinkBinding JobSink",
      nothing:
        "Revision Broker Trigger EventPolicy EventTransform EventType RequestReply Channel Subscription ApiServerSource PingSource IntegrationSource IntegrationSink Parallel Sequence",
    },
  },
  {
    name: "KEDA",
    groups: ["keda.sh", "eventing.keda.sh", "http.keda.sh"],
    kinds: {
      pods: "ScaledJob",
      entrance: "HTTPScaledObject",
      nothing:
        "ScaledObject TriggerAuthentication ClusterTriggerAuthentication CloudEventSource ClusterCloudEventSource",
    },
  },
  {
    name: "Flagger",
    groups: ["flagger.app"],
    kinds: { traffic: "Canary", nothing: "MetricTemplate AlertProvider" },
  },
  {
    name: "GitHub Actions Runner Controller",
    groups: ["actions.github.com", "actions.summerwind.dev"],
    kinds: {
      pods: "AutoscalingRunnerSet AutoscalingListener EphemeralRunnerSet EphemeralRunner RunnerDeployment RunnerReplicaSet RunnerSet Runner",
      nothing: "HorizontalRunnerAutoscaler",
    },
  },
  {
    name: "Operator Lifecycle Manager",
    groups: ["operators.coreos.com"],
    kinds: {
      elsewhere: "Subscription CatalogSource InstallPlan ClusterServiceVersion",
      rights: "OperatorGroup",
      nothing: "OLMConfig Operator OperatorCondition",
    },
  },
  {
    name: "Crossplane",
    groups: ["pkg.crossplane.io", "apiextensions.crossplane.io", "ops.crossplane.io"],
    kinds: {
      elsewhere:
        "Provider ProviderRevision Function FunctionRevision Configuration ConfigurationRevision ImageConfig Composition CompositionRevision Operation CronOperation WatchOperation",
      kinds: "CompositeResourceDefinition ManagedResourceDefinition",
      pods: "DeploymentRuntimeConfig ControllerConfig",
      nothing: "EnvironmentConfig ManagedResourceActivationPolicy Usage Lock",
    },
  },
  {
    name: "Rancher and Fleet",
    groups: ["management.cattle.io", "fleet.cattle.io", "helm.cattle.io", "upgrade.cattle.io", "catalog.cattle.io"],
    kinds: {
      rights:
        "GlobalRole GlobalRoleBinding RoleTemplate ClusterRoleTemplateBinding ProjectRoleTemplateBinding Project AuthConfig ClusterRegistrationToken PodSecurityAdmissionConfigurationTemplate",
      elsewhere: "GitRepo Bundle HelmOp HelmChart HelmChartConfig ManagedChart ClusterRepo App UIPlugin",
      nodes: "Plan",
      nothing: "ClusterGroup",
    },
  },
  {
    name: "Spark, Ray and Kubeflow",
    groups: ["sparkoperator.k8s.io", "ray.io", "kubeflow.org", "trainer.kubeflow.org"],
    kinds: {
      pods: "SparkApplication ScheduledSparkApplication RayCluster RayJob RayService Notebook PodDefault MPIJob PyTorchJob TFJob XGBoostJob PaddleJob JAXJob TrainJob TrainingRuntime ClusterTrainingRuntime",
      rights: "Profile",
    },
  },
];
