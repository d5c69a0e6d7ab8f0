// A user or a group that keeps standing rights in a cluster on purpose.

export interface DeclaredAdmin {
  readonly kind: "User" | "Group";
  readonly name: string;
  readonly purpose: "emergencies" | "upgrades";
}
