// Follows the annotations by which a namespace or a workload asks for a channel.
import { textAt } from "../../../core/json/json.ts";
import type { ObjectEvent } from "../../../core/ports/object-events.ts";
import { type WatchScope, watchableKinds } from "../../../core/records/watch.ts";
import type { Deps } from "../../../dispatch/deps.ts";

const watchAnnotation = "countersign.dev/watch";
export const topicsAnnotation = "countersign.dev/watch-topics";

export interface AnnotatedObject {
  readonly scope: WatchScope;
  /** The annotation's raw value. */
  readonly channels: string;
  readonly topics: string;
}

interface Snapshot {
  readonly annotated: readonly AnnotatedObject[];
  /** False while the object's kind can't be listed. It is then unknown whether the object has an annotation. */
  knows(scope: WatchScope): boolean;
}

const annotatable = [{ kind: "Namespace", resource: "namespaces" }, ...watchableKinds];

interface Source {
  readonly cluster: string;
  readonly kind: string;
  readonly resource: string;
  /** null until the first list has ended. */
  found: Map<string, AnnotatedObject> | null;
}

export class Annotations {
  readonly #deps: Deps;
  readonly #signal: AbortSignal;
  readonly #onChange: () => void;
  readonly #sources: readonly Source[];

  constructor(deps: Deps, signal: AbortSignal, onChange: () => void) {
    this.#deps = deps;
    this.#signal = signal;
    this.#onChange = onChange;
    this.#sources = deps.clusters
      .all()
      .flatMap(({ name }) => annotatable.map(({ kind, resource }) => ({ cluster: name, kind, resource, found: null })));
    for (const source of this.#sources) this.#follow(source);
  }

  /** Both fields describe the same moment. A list that ends later must not make a missing annotation look removed. */
  snapshot(): Snapshot {
    const unlisted = this.#sources.filter(({ found }) => found === null);
    return {
      annotated: this.#sources.flatMap(({ found }) => [...(found?.values() ?? [])]),
      knows: ({ cluster, workload }) =>
        !unlisted.some((source) => source.cluster === cluster && source.kind === (workload?.kind ?? "Namespace")),
    };
  }

  #follow(source: Source): void {
    const found = new Map<string, AnnotatedObject>();
    const stop = new AbortController();
    const listener = (event: ObjectEvent): void => {
      const isListed = source.found === found;
      if (event.type === "put" || event.type === "removed") {
        if (applyEvent(found, source, event) && isListed) this.#onChange();
      } else if (event.type === "listed" && isListed && found.size > 0) {
        // The watch connection was lost. Subscribe again with an empty map, so that objects deleted meanwhile disappear.
        stop.abort();
        this.#follow(source);
      } else if (event.type !== "unavailable" || event.reason === "no-kind") {
        if (event.type === "unavailable") found.clear();
        source.found = found;
        this.#onChange();
      }
    };
    const { clusters, log } = this.#deps;
    const options = { signal: AbortSignal.any([this.#signal, stop.signal]), withExisting: true } as const;
    clusters
      .get(source.cluster)
      ?.subscribe(source.resource, listener, options)
      .catch((error) => log.warn("annotations can't be followed", { resource: source.resource, error: String(error) }));
  }
}

/** Applies the event to `found`, and returns whether anything changed. */
function applyEvent(
  found: Map<string, AnnotatedObject>,
  { cluster, kind }: Source,
  { type, object }: Extract<ObjectEvent, { readonly object: unknown }>,
): boolean {
  const [namespace, name] = [textAt(object, "metadata", "namespace"), textAt(object, "metadata", "name")];
  const key = `${namespace}/${name}`;
  const channels = type === "put" ? textAt(object, "metadata", "annotations", watchAnnotation) : "";
  if (channels.trim() === "") return found.delete(key);
  const topics = textAt(object, "metadata", "annotations", topicsAnnotation);
  const before = found.get(key);
  const scope = kind === "Namespace" ? { cluster, namespace: name } : { cluster, namespace, workload: { kind, name } };
  found.set(key, { scope, channels, topics });
  return before?.channels !== channels || before.topics !== topics;
}
