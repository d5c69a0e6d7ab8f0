// What the README and the guides tell people to set up, so that their commands work in the demo as it comes.

/** Continues the list `access.roles`. */
export const guideRoles = `    - name: view
      title: Read with kubectl
      clusterRole: view
      maxFor: 4h
      credential: [token, binding] # a token first, since nobody has a kubeconfig for the sample cluster
    - name: shell # the grant is real, but no process runs in a sample pod
      title: Open a shell or a port, which the demo's sample pods don't have
      allowStreams: true
      rules:
        - { apiGroups: [""], resources: [pods/exec, pods/attach, pods/portforward], verbs: [get, create] }
        - { apiGroups: [""], resources: [pods, services], verbs: [get, list] }
        - { apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [get] }
    - name: recorded-shell # for whoever has signed in: countersign ops kubectl exec -it cart-0 -n shop -- sh
      title: Open a shell that is recorded, and cut when the time is over
      recorded: true
`;

export const breakGlassSection = `breakglass: # runs a request when no approver answers; a payments lead reviews that afterwards
  groups: engineers
  when: { verbs: [rollback, restart, scale] }
  notifyChannels: "#general"
  review: { group: payments-leads, count: 1 }
`;
