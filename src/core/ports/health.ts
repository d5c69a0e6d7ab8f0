// The port that reports the health of the bot's components to people, supervisors and operators.

/** A `cluster` component carries the cluster's name. There is one of each other kind. */
export type ComponentKind =
  | "store"
  | "jobs"
  | "queue"
  | "slack"
  | "token"
  | "inbound"
  | "messages"
  | "restore"
  | "record"
  | "checkpoints"
  | "clock"
  | "restart"
  | "halt"
  | "halt-agents"
  | "systems"
  | "cluster";

export interface ComponentHealth {
  readonly kind: ComponentKind;
  /** The cluster's name; "" for the other kinds. */
  readonly name: string;
  /** The display name: `The store`, `Cluster production`. */
  readonly title: string;
  /** Whether it blocks changes now. A cluster blocks only its own. */
  readonly stops: boolean;
  /** null if it is healthy. Otherwise the problem and its effect, for people, without untrusted text. */
  readonly problem: string | null;
  /** It is still loading for the first time after start-up. `problem` mentions that too. */
  readonly isLoading?: true;
  /** When it entered this state, in ms. The bot's start if it has not changed since. */
  readonly since: number;
}

export interface Health {
  /** Returns every checked component as of the last check, a few seconds ago. Cheap: it makes no call. */
  parts(): readonly ComponentHealth[];
}

/** As people and queries name it: `store`, `cluster:production`. */
export function componentName({ kind, name }: Pick<ComponentHealth, "kind" | "name">): string {
  return name === "" ? kind : `${kind}:${name}`;
}
