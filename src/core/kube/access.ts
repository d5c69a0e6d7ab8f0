// Describes one right in a cluster, and the names that a person has there.

export interface Access {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace: string | null;
  readonly name?: string;
}

/** A user name and groups, as the cluster's authorizer sees them. */
export interface ClusterNames {
  readonly user: string;
  readonly groups: readonly string[];
}
