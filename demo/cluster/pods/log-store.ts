// Stores the container logs of the sample cluster, one list of lines per container and run.

export interface LogLine {
  readonly timeMs: number;
  readonly text: string;
}

/** A container of a pod; `run` counts its restarts from 0. */
export interface ContainerRun {
  readonly podUid: string;
  readonly container: string;
  readonly run: number;
}

const id = (of: ContainerRun): string => `${of.podUid}/${of.container}/${of.run}`;
/** The kubelet's default `containerLogMaxSize`. */
const MAX_BYTES = 10 * 2 ** 20;

export class PodLogs {
  readonly #files = new Map<string, { readonly lines: LogLine[]; bytes: number } | null>();
  readonly #listeners = new Map<string, Set<(line: LogLine) => void>>();

  write(of: ContainerRun, line: LogLine): void {
    const file = this.#files.get(id(of)) ?? { lines: [], bytes: 0 };
    this.#files.set(id(of), file);
    file.lines.push(line);
    file.bytes += Buffer.byteLength(line.text) + 1;
    for (const listener of this.#listeners.get(id(of)) ?? []) listener(line);
  }

  /** Null if the container was removed. */
  read(of: ContainerRun): readonly LogLine[] | null {
    const file = this.#files.get(id(of));
    return file === null ? null : (file?.lines ?? []);
  }

  /** The kubelet serves only the newest file, so all earlier lines are lost. */
  rotateIfFull(of: ContainerRun): void {
    if ((this.#files.get(id(of))?.bytes ?? 0) >= MAX_BYTES) this.#files.delete(id(of));
  }

  remove(of: ContainerRun): void {
    this.#files.set(id(of), null);
  }

  /** Calls for every later line; the answer stops that. */
  follow(of: ContainerRun, listener: (line: LogLine) => void): () => void {
    const listeners = this.#listeners.get(id(of)) ?? new Set();
    this.#listeners.set(id(of), listeners);
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }

  forgetPod(podUid: string): void {
    for (const key of [...this.#files.keys()]) if (key.startsWith(`${podUid}/`)) this.#files.delete(key);
  }
}
