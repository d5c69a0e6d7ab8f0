// Adds a warning or a note to an answer from a server that holds data of several clusters.
import { type ClusterView, mixedWarning } from "../../core/config/cluster-scope.ts";
import type { Message, Part } from "../../core/messages/message.ts";

interface Note {
  /** The server's title. */
  readonly title: string;
  readonly view: ClusterView;
  /** The note for an answer that was narrowed to one cluster. */
  readonly narrowed?: string;
}

export function withClusterNote(answer: Message, { title, view, narrowed }: Note): Message {
  const mixed = mixedWarning(title, view);
  const isNarrowed = narrowed !== undefined && view.matcher !== null && view.scope.clusters.length > 1;
  const parts: readonly Part[] = [
    ...(mixed === null ? [] : [{ kind: "text", icon: "warn", text: [mixed] } as const]),
    ...(isNarrowed ? [{ kind: "small", text: [narrowed] } as const] : []),
  ];
  return { ...answer, parts: [...answer.parts, ...parts] };
}
