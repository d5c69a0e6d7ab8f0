src/kubernetes/config-maps/pod-owners.ts:
  'listPodOwners: isRollout(ref)': All other listed kinds are built into Kubernetes, and their schemas have no `spec.workloadRef`. So the next operand is false for them.
