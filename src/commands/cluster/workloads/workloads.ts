// Lists the Kubernetes kinds that count as workloads, and those that can be scaled or paused.

export const workloads = ["deployments.apps", "statefulsets.apps", "daemonsets.apps"] as const;
export const scalable = ["deployments.apps", "statefulsets.apps"] as const;
export const pausable = ["deployments.apps"] as const;
