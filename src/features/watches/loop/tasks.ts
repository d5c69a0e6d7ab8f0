// Groups the watches into tasks, one for each channel, account, cluster and topic, and keeps what each must look at.
import type { Person } from "../../../core/person.ts";
import type { ActiveWatch, Change, Topic } from "../topic.ts";

/** Above this many changes, a check covers everything. */
const maxChanges = 2_000;

export interface Task {
  readonly id: string;
  readonly channelId: string;
  readonly cluster: string;
  readonly topic: Topic;
  account: Person;
  watches: readonly ActiveWatch[];
  /** The objects that changed since its last check, by resource and name. null means that anything may have changed. */
  changed: Map<string, Change> | null;
  dueAt: number;
  /** How many checks in a row have thrown. */
  failures: number;
}

export class Tasks {
  #tasks = new Map<string, Task>();
  /** By cluster and topic, then by namespace; "" for the tasks that watch all namespaces. */
  #byPlace = new Map<string, Map<string, Set<Task>>>();
  #watches: readonly ActiveWatch[] | null = null;

  all(): Iterable<Task> {
    return this.#tasks.values();
  }

  get(id: string): Task | undefined {
    return this.#tasks.get(id);
  }

  /** A task whose watches are new or different becomes due. Returns false if these are the watches of the last call. */
  set(watches: readonly ActiveWatch[], topics: readonly Topic[]): boolean {
    if (watches === this.#watches) return false;
    this.#watches = watches;
    const before = this.#tasks;
    this.#tasks = new Map();
    this.#byPlace = new Map();
    for (const topic of topics) {
      const topicWatches = watches.filter((watch) => watch.topics.includes(topic.name));
      for (const [id, taskWatches] of Map.groupBy(topicWatches, (watch) => taskId(watch, topic)))
        this.#add(id, topic, taskWatches, before.get(id));
    }
    return true;
  }

  /** With a null `namespace`, returns all tasks of the topic in the cluster. */
  at(cluster: string, topic: Topic, namespace: string | null): readonly Task[] {
    const places = this.#byPlace.get(`${cluster} ${topic.name}`);
    if (places === undefined) return [];
    const sets = namespace === null ? [...places.values()] : [places.get(namespace), places.get("")];
    return [...new Set(sets.flatMap((tasks) => [...(tasks ?? [])]))];
  }

  #add(id: string, topic: Topic, watches: readonly ActiveWatch[], existing: Task | undefined): void {
    const [first] = watches;
    if (first === undefined) return;
    const { channelId, account, scope } = first;
    const { cluster } = scope;
    const task = existing ?? { id, channelId, cluster, topic, account, watches, changed: null, dueAt: 0, failures: 0 };
    if (JSON.stringify(task.watches) !== JSON.stringify(watches)) {
      markChanged(task, null);
      task.account = account;
      task.watches = watches;
    }
    this.#tasks.set(id, task);
    const places = this.#byPlace.get(`${cluster} ${topic.name}`) ?? new Map<string, Set<Task>>();
    this.#byPlace.set(`${cluster} ${topic.name}`, places);
    for (const watch of watches) {
      const namespace = watch.scope.namespace ?? "";
      places.set(namespace, (places.get(namespace) ?? new Set<Task>()).add(task));
    }
  }
}

const taskId = ({ channelId, account, scope }: ActiveWatch, topic: Topic): string =>
  `${channelId} ${account.human} ${scope.cluster} ${topic.name}`;

/** A failing task keeps its back-off, unless its retry is running: that retry may already have read the old state. */
export function markDue(task: Task): void {
  if (task.failures === 0 || task.dueAt === Number.POSITIVE_INFINITY) task.dueAt = 0;
}

/** A null `change` means that anything may have changed. */
export function markChanged(task: Task, change: Change | null): void {
  markDue(task);
  if (change === null || (task.changed?.size ?? 0) >= maxChanges) task.changed = null;
  else task.changed?.set(`${change.hub ?? ""} ${change.resource} ${change.namespace}/${change.name}`, change);
}
