// Types for the risk catalogue, which says what each custom resource kind of a controller does.

/** The effect of changing such an object, apart from its pod specs. */
export type Effect =
  /** Lets traffic in from outside of the cluster. */
  | "entrance"
  /** Decides who may reach whom, or where traffic goes. */
  | "traffic"
  /** Runs containers or virtual machines. */
  | "pods"
  /** Deploys objects, packages or images that are stored elsewhere, such as in a Git repository. */
  | "elsewhere"
  /** Decides what runs on nodes, or within the proxies that all traffic passes. */
  | "nodes"
  | "rights"
  /** Decides what the cluster admits. */
  | "admission"
  /** Decides what kinds of object there are. */
  | "kinds"
  | "certificates"
  /** Writes Secrets, or sends them elsewhere. */
  | "secrets"
  /** Deleting it deletes data. */
  | "data"
  /** Creating it deletes data. */
  | "erases"
  /** None of these. */
  | "nothing";

export interface Controller {
  readonly name: string;
  /** Every API group that has these kinds. */
  readonly groups: readonly string[];
  /** Names of kinds, with a space between them; `*` is every kind of the groups that is not named. */
  readonly kinds: Readonly<Partial<Record<Effect, string>>>;
}
