// Lists the kinds of risk that a plan can have. Policies and digests use these stable names.

export const riskKinds = {
  // Pod Security Standards
  "pod-privileged": "A pod that only the privileged Pod Security level admits.",
  "pod-baseline": "A pod that the baseline level admits and the restricted level does not.",
  "host-path": "A volume from the node's own file system.",
  "host-namespace": "A pod in the node's network, process or IPC namespace.",
  "privilege-gain":
    "A workload gets a reason for one of the risks pod-privileged, host-path or host-namespace that it did not have, or may write a host path that it only read. Other code in a pod that has them is no gain.",
  "service-account-power": "A pod under a service account other than default, or with its token mounted explicitly.",
  // Escalation
  "rbac-change": "Roles or bindings change, or what decides rights in their place.",
  "rbac-escalation":
    "A role lets its holder escalate: escalate, bind, impersonate, wildcards, secrets, token or node proxy.",
  "open-streams":
    "A role holds exec, attach, port-forward or proxy, whose open streams outlive the grant. A recorded role does not have this risk.",
  "standing-approval": "Somebody may make changes for a time without further approvals, by a role with `operate`.",
  "membership-change": "Somebody becomes or is no longer a member of something in another system.",
  "admission-webhook": "An admission webhook or admission policy changes.",
  "api-extension": "A CustomResourceDefinition or APIService changes.",
  "certificate-approval": "A CertificateSigningRequest is approved or a signer changes.",
  "namespace-security": "A namespace's Pod Security labels change.",
  "persistent-volume": "A PersistentVolume with a path on a node.",
  "secret-change": "The contents of a Secret change, or what writes Secrets does.",
  "secret-reference":
    "A container comes to get a Secret, as variables or as files, or a variable to copy a secret one. In a new workload or pod, each use counts.",
  "loads-code": "A variable changes that makes a program load or run other code, such as LD_PRELOAD.",
  "free-command": "A command that somebody wrote runs in a pod. It can read and change all that the container can.",
  // SQL
  "free-sql": "SQL that somebody wrote runs in a database. It is not a named query.",
  "no-where": "An UPDATE or DELETE has no WHERE.",
  ddl: "SQL can change a database's schema, as DDL or a DO block does.",
  "hidden-code": "SQL runs code whose effect the bot can't see, such as a function, a trigger or a DO block.",
  "foreign-table": "SQL uses a table of another server.",
  unbounded: "No bound on rows holds for all that SQL changes.",
  concurrently: "An index is built, rebuilt or dropped with CONCURRENTLY. Only a rule that names this permits it.",
  vacuum: "SQL runs VACUUM without FULL. Only a rule that names this permits it.",
  "vacuum-full": "VACUUM FULL rewrites tables, and blocks all use of them. Only a rule that names this permits it.",
  batches: "A write commits in batches, so a stop leaves it partly done. Only a rule that names this permits it.",
  // Data and availability
  deletion: "Something is deleted.",
  "forced-deletion": "A deletion does not wait for a pod to stop. Only a rule that names this permits it.",
  "finalizer-removal":
    "A finalizer is removed, so its clean-up is skipped. Only a rule that names this permits it, unless a manifest drops one of your own domain from an object that stays and holds no data.",
  "data-loss":
    "Data is deleted (volumes, claims, namespaces, custom resource definitions, tables), or new pods start without a claim that they mount now.",
  outage:
    "Something stops answering: a Service loses its pods, its selector, a port or an address outside, all pods of a workload are deleted, a path loses its route, or a host its certificate. A new Service or route that leads nowhere has it too.",
  "cannot-start":
    "New pods can't start: something that they need is missing, no node takes them, or a probe asks a port that they lack.",
  "connection-cut":
    "A connection between workloads, or to DNS, stops working: a NetworkPolicy blocks it, or its address leads nowhere.",
  "safeguard-removal":
    "A workload loses a probe, a limit, its time to stop or its pods during later rollouts, or a CronJob lets its Jobs overlap.",
  "setting-removal": "A workload loses a ConfigMap or a Secret that it reads, or a key of one, and starts without it.",
  "memory-limit": "A container's heap may grow beyond its memory limit.",
  "traffic-shift": "A workload joins a Service that has other pods, or a Service loses most of its pods.",
  "autoscaling-stop": "An autoscaler no longer scales a workload that stays.",
  "unscheduled-job": "A CronJob starts a Job outside its schedule, for a start that it counts as missed.",
  "schedule-change": "A CronJob runs more or less often.",
  "schedule-pause": "A CronJob is suspended.",
  "unknown-effect": "The bot can't tell what the cluster does after a part of the change.",
  "scale-to-zero": "Nothing is left running.",
  "scale-down": "Fewer replicas run, or stand behind a Service, than now.",
  "fewer-nodes": "A node takes no new pods.",
  "no-nodes-left": "No node is left that takes new pods.",
  "all-pods-restart": "Every pod of the workload is replaced.",
  "network-exposure":
    "Something opens to the outside, a workload comes to stand behind an entrance, or who may reach whom changes.",
  "runs-code": "A custom resource runs code: in pods, on nodes, in proxies, or from manifests that are kept elsewhere.",
  "mutable-tag": "An image is named by a tag that may point elsewhere tomorrow.",
  "bare-tag": "An image's whole name looks like a tag, such as `v1.5.0`.",
  "bad-revision": "It goes to a revision that failed or was rolled back.",
  "chart-change": "A Helm upgrade goes to another version of the chart.",
  "large-expansion": "A volume grows to ten times its size or more, and can't shrink again.",
  "large-change": "More than ten objects change.",
  "not-classified": "A custom resource of a kind that nobody has looked up: what its controller does is not known.",
  // Other owners, and the bot's own settings
  "autoscaler-owns": "A HorizontalPodAutoscaler sets the replicas and will override.",
  "gitops-owns": "A GitOps controller owns the object and will revert the change.",
  "helm-owns": "Helm owns the object; the next upgrade undoes the change.",
  "kubectl-owns": "The object carries kubectl's last-applied annotation; the next kubectl apply undoes the change.",
  "tool-owns-file":
    "A commit changes a file that another tool writes, such as Kargo; its next run may undo the change.",
  "pdb-blocks": "A PodDisruptionBudget allows no disruption, now or after the change.",
  "takes-fields": "Fields of other field managers are taken over or removed.",
  "incomplete-dry-run": "A part could not be dry-run.",
  "stops-execution": "All execution by the bot stops.",
  "resumes-execution": "Execution by the bot resumes.",
  "stops-changes": "Changes of a place are frozen.",
  "resumes-changes": "Changes of a place are no longer frozen.",
  "policy-change": "The policy itself changes: who may do what, and whose approval it takes.",
} as const;

export type RiskKind = keyof typeof riskKinds;

export const longSqlRisks = ["concurrently", "vacuum", "vacuum-full", "batches"] as const;
export const longSqlKinds = { concurrently: "ddl", vacuum: "ddl", "vacuum-full": "ddl", batches: "write" } as const;
export type LongSqlRisk = (typeof longSqlRisks)[number];

/** Only a rule that lists such a risk permits a change that has it. `RiskFact.isOwnFinalizer` is the exception. */
export const namedRisks: readonly RiskKind[] = ["forced-deletion", "finalizer-removal", ...longSqlRisks];

export interface RiskFact {
  readonly kind: RiskKind;
  /** `high` facts come first on the card and are never cut. */
  readonly level: "high" | "medium" | "low";
  /** A sentence with the values in it; plain text. */
  readonly says: string;
  /** For `takes-fields`: the exact field and manager, which enter the digest in place of `says`. Its form must not change. */
  readonly binds?: string;
  /** Full name of the object that it is about, or "". */
  readonly object: string;
  /** For `deletion`: what follows “This deletes 3 pods.” where several objects share one line. */
  readonly ofSeveral?: string;
  /** The risk existed before this change. Absent: the change brings it, or nothing can be compared. */
  readonly isKnown?: boolean;
  /** With `isKnown`: people see it as known, but rules about new risks still match it. */
  readonly countsAsNew?: true;
  /**
   * The risk comes from the catalogue of custom resource kinds. The catalogue grows, so such a risk can only make a
   * decision stricter.
   */
  readonly catalogued?: boolean;
  /** It comes from the forecast, and enters no digest. */
  readonly isIndirect?: true;
  /** For `finalizer-removal`: a manifest drops its own from an object that stays and holds no data. No rule must name it. */
  readonly isOwnFinalizer?: true;
}

/**
 * For a step that runs later than it is approved, such as a return or an undo. Its forecast was made before the earlier
 * steps had started their pods, so the approval of `approved` also covers minor forecasts, and the outage that it implies.
 */
export function isCoveredForecast({ kind, level, isIndirect }: RiskFact, approved: readonly RiskKind[]): boolean {
  if (isIndirect !== true) return false;

  const stopsPods = approved.includes("scale-to-zero") || approved.includes("deletion");
  return level !== "high" || (kind === "outage" && stopsPods);
}
