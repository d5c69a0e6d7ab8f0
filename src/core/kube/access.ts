// Describes one right in a cluster, and the names that a person has there.

export interface Access {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string;
  readonly namespace: string | null;
  readonly name?: string;
}

/** What somebody is called in a cluster: a user name and groups, as its authorizer sees them. */
export interface ClusterNames {
  readonly user: string;
  readonly groups: readonly string[];
}
